// Deadlines: when jobs that have one are looked at again.
//
// A patient job that waits for a better hour asks again on the way there, so that it sees queues grow. One that waits
// in a queue is looked at when its time to spare is over. A job under Slurm's meaning is removed when it can't start in
// time. Nothing of this is stored: after a restart each job asks anew.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/controller/options.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/market/market.hpp"

namespace hansa {

class Deadlines {
 public:
  // All outlive it.
  Deadlines(const ControllerOptions& options, const SiteCondition& condition, Origin& origin)
      : options_(options), condition_(condition), origin_(origin) {}

  // The job changed; null when it is gone.
  void follow(Now now, const JobId& id, const Origin::Job* job, Effects& out);
  void defer(Now now, const Verdict& verdict, const Money& cost);
  bool is_deferred(Now now, const Origin::Job& job);
  // Prices may have changed.
  void end_deferrals() { deferred_.clear(); }

  std::vector<JobId> take_due(Instant now) { return timers_.take_due(now); }
  std::optional<Instant> deadline() const { return timers_.next(); }

 private:
  void defer_until(const JobId& id, Instant until);
  void remove(Now now, const Origin::Job& job, Effects& out);

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  Origin& origin_;
  std::map<JobId, Instant> deferred_;
  Timers<JobId> timers_;
};

// Why a new job with this time limit can't meet its deadline even on an idle site.
std::optional<Error> refuse_deadline(Now now, const JobRequest& request, Duration time_limit);

}  // namespace hansa
