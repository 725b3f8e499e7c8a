// One replay of a trace on the production core of every site, under virtual time.
//
// No site or link fails in a replay. So sites keep no copies of records, and probe each other only every ten minutes.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "hansa/types/energy.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// In the mode `central`, a single site has the pools of all sites.
enum class Mode : std::uint8_t { isolated, federated, central };
inline constexpr const char* mode_words[] = {"isolated", "federated", "central"};

class HistoryRecording;

struct ReplayOptions {
  Mode mode = Mode::federated;
  std::uint64_t seed = 1;
  double moved_s_max = 0;  // each submission is delayed by a random time up to this
  std::string explain;     // the id of the job whose events go into Replayed::story
  bool lends = false;      // if false, no job is reclaimable
  HistoryRecording* recording = nullptr;
};

// One run of a reclaimable job.
struct JobPart {
  std::size_t host = 0, pool = 0;
  Epoch epoch{};
  double start_s = 0, run_s = 0;
  double lost_s = 0;  // the part of run_s that was spent on saving and loading checkpoints
  double share_done = 0;
  double cost = 0;
  Energy energy{};
  bool is_lent = false, is_over = false, is_reclaimed = false;
};

// What became of one job. If the job ran several times, start, host and queues describe its first run.
struct Fate {
  double submit_s = 0;
  double start_s = -1;     // -1 if no site could or would run the job
  double promised_s = -1;  // the start that its first queue expected
  double run_s = 0;        // the run time on the accelerator model that the job got
  std::size_t host = 0, pool = 0;
  std::uint32_t queues = 0;  // in how many queues the job waited
  bool has_deadline_promised = false;
  double cost = 0;  // as its host charged it; the central site charges nothing
  Energy energy;
  double end_s = -1;             // -1 if the job never ended, as when it was reclaimed and not placed again
  std::vector<JobPart> parts{};  // empty unless the job is reclaimable

  bool ran() const { return end_s >= 0; }
  double delay_s(const TraceJob& job) const { return end_s - submit_s - job.run_s; }
  std::vector<JobPart> runs() const {
    if (!parts.empty()) return parts;
    return {{.host = host,
             .pool = pool,
             .start_s = start_s,
             .run_s = run_s,
             .share_done = 1,
             .cost = cost,
             .energy = energy}};
  }
  double wait_s() const { return start_s - submit_s; }
  bool ends_within(double span_s) const { return ran() && end_s - submit_s <= span_s; }
};

struct Replayed {
  std::vector<Fate> fates;  // in the order of Trace::jobs
  std::uint64_t calls = 0, awards = 0, events = 0;
  std::vector<double> bytes_received;  // what each site received from other sites
  std::vector<std::string> story;
};

// Adds 1 to `progress` for each job that starts.
Replayed replay(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress);

}  // namespace hansa::replay
