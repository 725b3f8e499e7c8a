// One replay of a trace on the production core of every site, under virtual time.
//
// Nothing fails. So sites keep no copies of records, and probe each other only every ten
// minutes.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "hansa/types/energy.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// central: one site that has the pools of all.
enum class Mode : std::uint8_t { isolated, federated, central };
inline constexpr const char* mode_words[] = {"isolated", "federated", "central"};

class HistoryRecording;

struct ReplayOptions {
  Mode mode = Mode::federated;
  std::uint64_t seed = 1;
  double moved_s_max = 0;  // of submissions
  std::string explain;     // a job's id
  bool lends = false;      // else all jobs are firm
  HistoryRecording* recording = nullptr;
};

// One run of a reclaimable job.
struct JobPart {
  std::size_t host = 0, pool = 0;
  Epoch epoch{};
  double start_s = 0, run_s = 0;
  double lost_s = 0;  // of run_s, to saving and loading
  double share_done = 0;
  double cost = 0;
  Energy energy{};
  bool is_lent = false, is_over = false, is_reclaimed = false;
};

// Start, host and queues are those of its first run.
struct Fate {
  double submit_s = 0;
  double start_s = -1;     // never: no site could or would run it
  double promised_s = -1;  // the start that its first queue expected
  double run_s = 0;        // on the model that it got
  std::size_t host = 0, pool = 0;
  std::uint32_t queues = 0;  // that it stood in
  bool has_deadline_promised = false;
  double cost = 0;  // as its host charged it; the central site charges nothing
  Energy energy;
  double end_s = -1;             // never: also of a job that found no place after a notice
  std::vector<JobPart> parts{};  // none for a firm job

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
  std::vector<Fate> fates;  // as the trace has its jobs
  std::uint64_t calls = 0, awards = 0, events = 0;
  std::vector<double> bytes_received;  // by each site from others
  std::vector<std::string> story;
};

// Counts each job that has started in `progress`.
Replayed replay(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress);

}  // namespace hansa::replay
