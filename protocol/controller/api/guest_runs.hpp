// Finds the runs that this site hosts for other sites by their job names, to show them and to cancel them.
#pragma once

#include <cstdint>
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
// Visits the runs with the name's number and task, or with any task if it names none. A job name lacks the store id,
// and a restored origin has had several stores. So each store's runs are searched.
template <class Runs, class Visit>
void for_runs_numbered(const Runs& runs, const JobName& name, const Visit& visit) {
  const bool any_task = name.task == JobId::no_task;
  for (auto at = runs.begin(); at != runs.end();) {
    const auto store = at->first.job.store;
    const RunKey last{{store, name.number, any_task ? INT32_MAX : name.task}, Epoch{UINT64_MAX}};
    for (at = runs.lower_bound({.job = {store, name.number, name.task}}); at != runs.end() && at->first <= last; ++at)
      visit(at->second);
    at = runs.upper_bound({{store, UINT64_MAX, INT32_MAX}, Epoch{UINT64_MAX}});
  }
}
// The runs that is_shown() accepts for a job or a task. For an array, those of all its tasks.
std::vector<const Host::Run*> shown_runs_of(const Host& host, const JobName& name);

Reason cancelled_by_operator(const SiteName& self, const ActOnJob& call);
Error only_operators_cancel_guests(const ActOnJob& call);

// Whether the call cancels a job of another site with a run here that the caller sees.
bool cancels_guest(const SiteName& self, const Caller& caller, const ActOnJob& call, const Host& host);
ApiReply cancel_guest(Now now, const SiteName& self, const Caller& caller, const ActOnJob& call, const JobViews& views,
                      Host& host, Effects& out);

}  // namespace hansa
