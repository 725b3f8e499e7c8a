// JobQueries: lists jobs and shows single ones for the API: this origin's jobs, guests here, and copies of records.
#pragma once

#include "hansa/types/api.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/controller/api/copy_views.hpp"
#include "protocol/controller/api/job_lookup.hpp"
#include "protocol/controller/api/job_outlook.hpp"
#include "protocol/controller/api/job_selection.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/controller/api/job_waits.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class JobQueries {
 public:
  // The arguments that are passed by reference must outlive this object.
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

  // At a centre, the runs that it has passed on count as its guests. `centre` must outlive this object.
  void show_passages_of(const Centre& centre) { centre_ = &centre; }

  ApiReply list(Now now, const Caller& caller, const ListJobs& call) const;
  std::vector<JobName> selected(Now now, const Caller& caller, const JobSelector& selector) const;
  ApiReply why(Now now, const Caller& caller, const WhyJob& call) const;
  // Answers at once, or when the job is over if the caller asks to wait for that.
  void get(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out);
  // Counts jobs by the state that users see. It builds no JobView, which would be slow for 100,000 jobs.
  SiteFigures::Counts count_by_state() const;
  // The longest wait among jobs that wait only for a site. Held jobs, arrays and jobs with dependencies are left out.
  Duration longest_wait(Now now) const;

  void job_changed(const JobId& id) { names_.follow(origin_.jobs(), id); }

  const JobViews& views() const { return views_; }
  JobWaits& waits() { return waits_; }
  const JobWaits& waits() const { return waits_; }

 private:
  JobSelection::Sources sources() const {
    return {self_, origin_, host_, shelf_, custodian_, views_, arrays_, copies_, names_, centre_};
  }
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
  mutable NameIndex names_;
  const Centre* centre_ = nullptr;
};

}  // namespace hansa
