// Deadlines: decides when jobs with a deadline are placed again.
//
// A job that waits for a cheaper or greener hour asks for bids again meanwhile, so that it sees queues grow. A queued
// job is checked when its spare time is over. A job with a latest start (`start_by`, as in Slurm) is removed when that
// has passed. Nothing of this is stored: after a restart each job asks anew.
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
  // The arguments that are passed by reference must outlive this object.
  Deadlines(const ControllerOptions& options, const SiteCondition& condition, Origin& origin)
      : options_(options), condition_(condition), origin_(origin) {}

  // Call it when a job has changed. `job` is null when it is gone.
  void follow(Now now, const JobId& id, const Origin::Job* job, Effects& out);
  void defer(Now now, const Verdict& verdict, const Money& cost);
  bool is_deferred(Now now, const Origin::Job& job);
  // Wakes all jobs that wait for a cheaper or greener hour, because prices may have changed.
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
