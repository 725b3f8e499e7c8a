// Trainings: jobs with a checkpoint, whose size says how much of their work it holds.
#pragma once

#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

class Trainings {
 public:
  // The sites outlive it.
  Trainings(const Timeline& timeline, SimSite& origin, SimSite& host, Duration work)
      : timeline_(timeline), origin_(origin), host_(host), work_(work) {
    origin.transfers().state_of = host.transfers().state_of = [this](const RunKey& run) { return state_of(run); };
  }

  // The work that is left; nothing for any other job.
  std::optional<Duration> begin(const RunKey& run) {
    const auto job = origin_.disk().jobs().find(run.job);
    if (job == origin_.disk().jobs().end() || job->second.request->checkpoint.empty()) return std::nullopt;
    last_start_ = timeline_.now();
    attempts_[run] = {last_start_, Duration(job->second.checkpoint->resumed.bytes)};
    return work_ - attempts_[run].found;
  }
  Instant last_start() const { return last_start_; }
  std::size_t notices() {
    for (const auto& [run, attempt] : attempts_) done_by(run);
    return noticed_after_.size();
  }
  bool have_ended() const {
    return std::ranges::all_of(origin_.disk().jobs(), [](const auto& job) {
      return job.second.request->checkpoint.empty() || std::holds_alternative<Ended>(job.second.state);
    });
  }
  // Empty when each has done all its work once.
  std::string wrong_result() {
    std::map<JobId, Duration> done;
    for (const auto& [run, attempt] : attempts_) {
      if (attempt.found != done[run.job]) return brief(run) + " repeats or skips work";
      done[run.job] += done_by(run);
    }
    for (const auto& [id, job] : origin_.disk().jobs()) {
      const auto* end = std::get_if<Ended>(&job.state);
      const bool is_whole = end != nullptr && end->outcome->state == FinalState::completed && done[id] == work_;
      if (!is_whole && !job.request->checkpoint.empty()) return brief(id) + " has not completed its work";
    }
    return {};
  }

 private:
  struct Attempt {
    Instant start;
    Duration found;  // of the work, in its checkpoint
  };

  Duration done_by(const RunKey& run) {
    if (const auto notice = host_.machine().notice_of(run)) noticed_after_[run] = notice->after;
    const auto& [start, found] = attempts_.at(run);
    return std::min(work_ - found, noticed_after_.contains(run) ? noticed_after_[run] : timeline_.now() - start);
  }
  CheckpointState state_of(const RunKey& run) {
    if (!attempts_.contains(run)) return {};
    CheckpointState state;
    state.bytes = static_cast<std::uint64_t>((attempts_.at(run).found + done_by(run)).count());
    state.list = {FakeSignatures("a").hash(std::to_string(state.bytes))};
    state.list_bytes = 1;
    return state;
  }

  const Timeline& timeline_;
  SimSite &origin_, &host_;
  const Duration work_;
  Instant last_start_{};
  std::map<RunKey, Attempt> attempts_;
  std::map<RunKey, Duration> noticed_after_;
};

}  // namespace hansa::sim
