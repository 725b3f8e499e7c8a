// JobActions: what users do to their jobs: cancel, hold, release, change, and run again.
//
// An ended job stays ended: a rerun makes a new job, of the same user and with the same options. AdoptedReruns reruns
// the jobs that this site has adopted from a lost site.
#pragma once

#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_lookup.hpp"
#include "protocol/controller/api/job_submission.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class JobActions {
 public:
  // The arguments that are passed by reference must outlive this object.
  JobActions(SiteName self, const JobLookup& jobs, const JobViews& views, JobSubmission& submission, Origin& origin)
      : self_(std::move(self)), jobs_(jobs), views_(views), submission_(submission), origin_(origin) {}

  ApiReply act(Now now, const Caller& caller, const ActOnJob& call, Effects& out);

 private:
  Status cancel(Now now, const JobId& id, const ActOnJob& call, Effects& out);
  ApiReply cancel_waiting_task(Now now, const Caller& caller, const ActOnJob& call, Effects& out);
  Status may_act(const Caller& caller, const JobId& id, JobAct act) const;
  Status carry_out(Now now, const Caller& caller, const JobId& id, const ActOnJob& call, Effects& out);
  Status update(Now now, const Caller& caller, const JobId& id, JobChange change, Effects& out);
  ApiReply run_again(Now now, const Caller& caller, const JobId& id, const ActOnJob& call, Effects& out);

  SiteName self_;
  const JobLookup& jobs_;
  const JobViews& views_;
  JobSubmission& submission_;
  Origin& origin_;
};

}  // namespace hansa
