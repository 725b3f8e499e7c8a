// What a job of a trace asks of a simulated site, and how long it runs there.
#pragma once

#include "hansa/types/job.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

Duration lasting(double amount_s);
std::uint64_t bytes_of(double gb);
// Gives a pool whose cores or memory are unknown a huge amount of them, so that they never limit a job.
Pool completed(Pool pool);

JobRequest request_of(const Trace& trace, std::size_t index, WallTime now);
double run_s_in(const Trace& trace, const TraceJob& job, const Pool& pool);
// How many times longer than in the trace the job runs on the slowest model that it may take.
double slowest_run_factor(const Trace& trace, const TraceJob& job);

}  // namespace hansa::replay
