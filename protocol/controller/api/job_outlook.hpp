// JobOutlook: since when a job has been in its state, and what will happen next if its user does nothing.
//
// A state and a reason describe the present. A user whose host is silent also wants to know what becomes of the job,
// and what a person can do about it. The result is only displayed; no decision depends on it.
#pragma once

#include "hansa/types/api.hpp"
#include "protocol/controller/placement/promise_tracker.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class JobOutlook {
 public:
  // The arguments that are passed by reference must outlive this object.
  JobOutlook(SiteName self, const SiteCondition& condition, const Origin& origin, const Membership& membership,
             const PromiseTracker& promises)
      : self_(std::move(self)), condition_(condition), origin_(origin), membership_(membership), promises_(promises) {}

  // Whether nothing is heard of the job's run at another site: its host is silent, here or behind a centre.
  bool is_silent(const JobRecord& job, const SiteName& host) const {
    return !membership_.hears_of(host) || condition_.silent_behind_centres.all().contains(run_key(job));
  }
  // Fills in the view's `since` and `next`. For a job that waits despite free nodes, it also fills in the reason.
  void fill(Now now, const Origin::Job& job, JobView& view) const;
  // Changes the reason of a job that waits for a file transfer with `other`, if the port for files is unreachable.
  void explain_files(const SiteName& other, JobView& view) const;
  // Explains a job that waits in its host's batch system, or because this site's batch system takes no jobs in `pools`.
  void explain_batch_system(const std::vector<Pool>& pools, JobView& view) const;
  // Explains a job that fits only sites to which this site has no link.
  void explain_missing_link(JobView& view) const;
  // Returns all that keeps a job from being placed, as sentences that name the job. For an array, each kind of obstacle
  // is named once, with the first task that has it. A lack of free machines is not listed.
  std::vector<Reason> still_waits(const JobId& id) const;

 private:
  Reason still_waits(const Origin::Job& job, ReasonId reason) const;
  // Returns what must happen before the job stops waiting for `reason`; empty if there is no advice to give.
  Reason after_obstacle(const Origin::Job& job, ReasonId reason) const;
  void explain_drained_sites(JobView& view) const;
  void explain_sites_without_files(const Origin::Job& job, JobView& view) const;
  bool waits_for_this_site(const JobView& view) const;
  Reason of_delegated(Now now, const Origin::Job& job, const Delegated& delegated) const;
  Reason of_ended(const JobRecord& job) const;
  Reason of_silence(Now now, const Origin::Job& job, const SiteName& host) const;
  Reason of_pending(Now now, const Origin::Job& job) const;
  void explain_maintenance(Now now, const Origin::Job& job, JobView& view) const;
  Instant silent_since(const Origin::Job& job, const SiteName& host) const;

  SiteName self_;
  const SiteCondition& condition_;
  const Origin& origin_;
  const Membership& membership_;
  const PromiseTracker& promises_;
};

}  // namespace hansa
