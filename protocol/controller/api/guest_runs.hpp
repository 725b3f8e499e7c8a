// Finds the runs that this site hosts for other sites by their job names, to show them and to cancel them.
#pragma once

#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

// Whether the run ended at this site, rather than left it before its start.
bool has_ended_here(const RunRecord& run);
// Whether lists show this run for its job: it is live, or it has ended here and is the job's latest run here.
bool is_shown(const Host& host, const RunRecord& run);
// The runs that is_shown() accepts for a job or a task. For an array, those of all its tasks.
std::vector<const Host::Run*> shown_runs_of(const Host& host, const JobName& name);

Reason cancelled_by_operator(const SiteName& self, const ActOnJob& call);

// Whether the call cancels a job of another site with a run here that the caller sees.
bool cancels_guest(const SiteName& self, const Caller& caller, const ActOnJob& call, const Host& host);
ApiReply cancel_guest(Now now, const SiteName& self, const Caller& caller, const ActOnJob& call, const JobViews& views,
                      Host& host, Effects& out);

}  // namespace hansa
