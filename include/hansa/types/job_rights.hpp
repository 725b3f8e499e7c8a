// Which jobs are a caller's own, and which it sees. Every request that names or lists jobs asks here.
//
// A job that the caller does not see gets the same answer as one that does not exist.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa {

// Whether the caller is the person who submitted the job with this `user` and `home`, or a job of that person.
bool is_user_of(const Caller& caller, const std::string& user, const JobHome& home);
// Whether the caller may act on this job of this site, and read its files.
bool speaks_for(const Caller& caller, const JobId& id, const JobRequest& request);
bool administers(const Caller& caller, std::string_view user);
// Whether the caller sees other users' jobs. Organisations' jobs are an exception: see sees_work_of().
bool sees_every_job(const Caller& caller);
// Whether the caller sees the jobs, charges and shares of another user of this site.
bool sees_work_of(const Caller& caller, std::string_view user);
bool sees_job(const Caller& caller, const JobId& id, const JobRequest& request);
// Whether the caller sees this job of another origin.
bool sees_guest(const Caller& caller, const SiteName& origin, const JobRequest& request);

// The error for a caller who sees the job, but may not act on it.
Error not_your_job(const Caller& caller, const std::string& job, const JobRequest& request);
// Adds to a "job not found" reason that the caller sees only its own job and that job's children, where that is so.
Reason with_family_hint(const Caller& caller, Reason why);

// The key of what is counted for each person: the user's name, plus " (token)" for a token named like a local account.
std::string person_of(const Caller& caller);
std::string person_of(const JobRequest& request);

}  // namespace hansa
