// Confinement: a job gets no more of a local account, and no more rights, than the caller who makes it run.
//
// Submit, rerun, requeue, release and update all pass here. The account of a new submission is chosen before, where
// the machine's accounts are known (src/site/local_users/local_accounts.hpp).
#pragma once

#include "hansa/types/api.hpp"

namespace hansa {

bool leads_to_a_run(JobAct act);

// Whether the caller may have this job use its account or folder.
Status may_use_account(const Caller& caller, JobAct act, const SiteName& site, const JobId& id, const JobHome& home);

// Records who made a new job, by submit or rerun, and passes that caller's limits on to the job.
void mark_new_job(const Caller& caller, Shared<JobRequest>& request);

// Passes a confined run's limits on to an existing job that the run has acted on.
void confine_after(const Caller& caller, const ActOnJob& call, JobHome& home);

}  // namespace hansa
