// Confinement: a job gets no more of a local account, and no more rights, than the caller who makes it run.
//
// Submit, rerun, requeue, release and update all pass these checks. The account of a new submission is chosen earlier,
// in src/site/local_users/local_accounts.hpp.
#pragma once

#include "hansa/types/api.hpp"

namespace hansa {

bool leads_to_a_run(JobAct act);

// Refuses the act if the job would run with a local account or a folder that the caller may not use.
Status may_use_account(const Caller& caller, JobAct act, const SiteName& site, const JobId& id, const JobHome& home);

// Records who made a new job, by submit or rerun, and passes that caller's limits on to the job.
void mark_new_job(const Caller& caller, Shared<JobRequest>& request);

// Call it when a sandboxed run has changed an existing job through the API. That job inherits the run's restrictions.
void confine_after(const Caller& caller, const ActOnJob& call, JobHome& home);

}  // namespace hansa
