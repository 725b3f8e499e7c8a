// The runs that a centre has passed on, as its operator sees and cancels them. They count as the centre's guests.
#pragma once

#include <optional>
#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class Centre;

// Of each job that the caller sees, the last run: if it is open, or if it has ended at its host.
std::vector<JobView> passed_runs(const Centre& centre, const Caller& caller, bool with_ended);
// The same for one job or task. For an array, the runs of all its tasks.
std::vector<JobView> passed_runs_of(const Centre& centre, const Caller& caller, const JobName& name);

// Returns nothing unless the call cancels a job with a run that the caller sees here.
std::optional<ApiReply> cancel_passed_runs(Now now, const SiteName& self, const Caller& caller, const ActOnJob& call,
                                           Centre& centre, Effects& out);

}  // namespace hansa
