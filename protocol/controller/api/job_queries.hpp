// JobQueries: the API's list of jobs, and what it tells of one: of this origin, of guests here, and of copies.
#pragma once

#include "hansa/types/api.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/controller/api/copy_views.hpp"
#include "protocol/controller/api/job_lookup.hpp"
#include "protocol/controller/api/job_outlook.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/controller/api/job_waits.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class JobQueries {
 public:
  // All that is referred to outlives them.
  JobQueries(SiteName self, const SiteCondition& condition, const Membership& membership,
             const PromiseTracker& promises, const Origin& origin, const Host& host, const Shelf& shelf,
             const Custodian& custodian, const JobLookup& jobs, Planner& planner)
      : self_(self),
        origin_(origin),
        host_(host),
        shelf_(shelf),
        custodian_(custodian),
        jobs_(jobs),
        outlook_(self, condition, origin, membership, promises),
        views_(self, origin, host, membership, outlook_, planner),
        arrays_(origin, views_),
        copies_(self, host, membership, custodian, views_),
        waits_(origin, arrays_) {}
  JobQueries(const JobQueries&) = delete;
  JobQueries& operator=(const JobQueries&) = delete;

  ApiReply list(Now now, const Caller& caller, const ListJobs& call) const;
  ApiReply why(Now now, const Caller& caller, const WhyJob& call) const;
  // Answered now, or when the job is over if the caller waits for that.
  void get(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out);
  // By state as users see it. Looks at every job once, without making views: there may be a hundred thousand.
  SiteFigures::Counts count_by_state() const;
  // Of those that wait for a site: not held, and with nothing to wait for before.
  Duration longest_wait(Now now) const;

  const JobViews& views() const { return views_; }
  // Those who wait for the end of a job.
  JobWaits& waits() { return waits_; }
  const JobWaits& waits() const { return waits_; }

 private:
  ApiReply from_elsewhere(Now now, const Caller& caller, const GetJob& call) const;

  SiteName self_;
  const Origin& origin_;
  const Host& host_;
  const Shelf& shelf_;
  const Custodian& custodian_;
  const JobLookup& jobs_;
  JobOutlook outlook_;
  JobViews views_;
  ArrayViews arrays_;
  CopyViews copies_;
  JobWaits waits_;
};

}  // namespace hansa
