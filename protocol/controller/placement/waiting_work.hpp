// WaitingWork: counts the units that this origin's waiting jobs ask for, by model. The site's digest announces them.
//
// Only the origin counts a job, so the federation counts it once, wherever it queues. A job that more machines would
// not start is left out: it is held or throttled, or it waits for another job, for its time or for money.
//
// The count is updated a moment after a change, so that a job which finds room at once never shows as waiting.
#pragma once

#include <absl/container/btree_set.h>

#include <optional>
#include <vector>

#include "hansa/planner.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

namespace billing {
class Funding;
}

// The units that one job asks for, under the full model name by which `pools` know the first model in its request.
WaitingUnits units_asked(const ResourceRequest& request, const std::vector<const Pool*>& pools);

class WaitingWork {
 public:
  static constexpr Duration pause = std::chrono::seconds(5);

  // The arguments that are passed by reference must outlive this object.
  WaitingWork(const Origin& origin, const Planner& planner, const Membership& membership)
      : origin_(origin), planner_(planner), membership_(membership) {}

  // Call it when a job has changed, or is gone.
  void follow(Instant now, const JobId& id);
  // Schedules a count. Call it also when a site's pools become known, because they give the models their names.
  void count_soon(Instant now);
  // Returns whether units() has changed.
  bool tick(Instant now, const billing::Funding& funding);
  std::optional<Instant> deadline() const { return due_; }

  const std::vector<WaitingUnits>& units() const { return units_; }

 private:
  bool is_free_to_start(const JobRecord& record) const;
  std::uint64_t tasks_behind(const JobId& task) const;
  std::vector<const Pool*> known_pools() const;
  std::vector<WaitingUnits> count(const billing::Funding& funding) const;

  const Origin& origin_;
  const Planner& planner_;
  const Membership& membership_;
  absl::btree_set<JobId> unstarted_;
  std::optional<Instant> due_;
  std::vector<WaitingUnits> units_;
};

}  // namespace hansa
