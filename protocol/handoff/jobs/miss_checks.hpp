// MissChecks: when the origin next reads the list of misses of each run at another site, and what waits for that (H62).
//
// All of this is only in memory. After a restart a list is read again from its start.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/wire/messages.hpp"

namespace hansa {

class MissChecks {
 public:
  // The checks of a job's current run.
  struct Check {
    std::uint64_t reached = 0;  // the list is checked up to this byte
    std::uint32_t rounds = 0;
    bool is_reading = false;
    CheckpointState checkpoint{};   // the newest state when that reading began
    std::optional<Finished> end{};  // waits for the check of the whole list
  };

  explicit MissChecks(Backoff pauses) : pauses_(pauses) {}

  const Check* find(const JobId& id) const { return checks_.contains(id) ? &checks_.at(id) : nullptr; }
  void watch(Instant now, const JobId& id) {
    if (checks_.try_emplace(id).second) due_.arm(id, now, now + pauses_.first);
  }
  void hurry(Instant now, const JobId& id) { due_.set_sooner(id, now); }
  void forget(const JobId& id) {
    checks_.erase(id);
    due_.clear(id);
  }

  std::optional<Instant> deadline() const { return due_.next(); }
  // Returns the jobs whose list is to be read now. One that is still being read is due again after a short pause.
  std::vector<JobId> take_due(Instant now) {
    std::vector<JobId> ids;
    for (const auto& id : due_.take_due(now)) {
      const auto& check = checks_.at(id);
      if (check.end) continue;
      check.is_reading ? due_.arm(id, now, now + pauses_.first) : ids.push_back(id);
    }
    return ids;
  }

  // Returns the byte at which the reading goes on.
  std::uint64_t begin_reading(const JobId& id, const CheckpointState& newest) {
    auto& check = checks_.at(id);
    check.is_reading = true;
    check.checkpoint = newest;
    return check.reached;
  }
  void end_reading(Instant now, const JobId& id, std::uint64_t reached) {
    auto& check = checks_.at(id);
    check.is_reading = false;
    check.reached = reached;
    due_.set_sooner(id, now + pauses_.after(++check.rounds));
  }

  // Returns false if the run's end waits already.
  bool hold_end(const JobId& id, const Finished& end) { return !std::exchange(checks_[id].end, end); }
  std::optional<Finished> take_end(const JobId& id) { return std::exchange(checks_.at(id).end, std::nullopt); }

 private:
  friend struct InsideView;
  Backoff pauses_;
  std::map<JobId, Check> checks_;
  Timers<JobId> due_;
};

}  // namespace hansa
