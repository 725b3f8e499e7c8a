// JobStage: how far a job has come, in the detail that its dependents and its array need.
#pragma once

#include <array>
#include <cstdint>
#include <numeric>

#include "hansa/types/missing_results.hpp"
#include "protocol/handoff/jobs/job_record.hpp"

namespace hansa {

enum class JobStage : std::uint8_t {
  waiting,  // it has not begun
  running,
  ended,  // it is not done: later jobs need its results, which are on their way
  // Done, although its results are on their way.
  completed_away,
  failed_away,
  // Done, and its results are home.
  completed_lacking,  // some of them are missing or in conflict
  completed,
  failed,  // any end but COMPLETED
};
inline constexpr auto first_done_stage = JobStage::completed_away;
inline constexpr auto first_home_stage = JobStage::completed_lacking;

inline JobStage stage_of(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  if (ended == nullptr) return has_begun(record) ? JobStage::running : JobStage::waiting;
  if (!is_done(record)) return JobStage::ended;
  if (ended->outcome->state != FinalState::completed)
    return ended->outputs_home ? JobStage::failed : JobStage::failed_away;
  if (!ended->outputs_home) return JobStage::completed_away;
  return lacks_results(*ended->outcome) ? JobStage::completed_lacking : JobStage::completed;
}

// How many of some jobs are at each stage.
class StageCounts {
 public:
  void add(JobStage stage) { ++counts_[place(stage)]; }
  void remove(JobStage stage) { --counts_[place(stage)]; }

  std::size_t at(JobStage stage) const { return counts_[place(stage)]; }
  std::size_t before(JobStage stage) const {
    return std::accumulate(counts_.begin(), counts_.begin() + place(stage), std::size_t{0});
  }
  bool operator==(const StageCounts&) const = default;

 private:
  static std::uint8_t place(JobStage stage) { return static_cast<std::uint8_t>(stage); }

  std::array<std::uint32_t, static_cast<std::size_t>(JobStage::failed) + 1> counts_{};
};

}  // namespace hansa
