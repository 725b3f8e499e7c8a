// Which jobs are a caller's own, and which it sees. Every request that names or lists jobs asks here.
//
// A job that the caller does not see gets the same answer as one that does not exist.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa {

// Whether the caller is the person who submitted such a job, or a job of that person.
bool is_user_of(const Caller& caller, const std::string& user, const JobHome& home);
// May act on this job of this site, and read its files.
bool speaks_for(const Caller& caller, const JobId& id, const JobRequest& request);
// Whether the caller is an administrator of that user's organisation.
bool administers(const Caller& caller, std::string_view user);
// Organisations' jobs are the exception: see sees_work_of.
bool sees_every_job(const Caller& caller);
// The jobs, charges and shares of another user of this site.
bool sees_work_of(const Caller& caller, std::string_view user);
bool sees_job(const Caller& caller, const JobId& id, const JobRequest& request);
// Of a job of another origin.
bool sees_guest(const Caller& caller, const SiteName& origin, const JobRequest& request);

// For a job that the caller sees and does not speak for.
Error not_your_job(const Caller& caller, const std::string& job, const JobRequest& request);
// `why` says that a job is unknown; this adds that the caller may see only its family.
Reason with_family_hint(const Caller& caller, Reason why);

// The user's name, made distinct for a namesake: the key of what is counted or kept for each person.
std::string person_of(const Caller& caller);
std::string person_of(const JobRequest& request);

}  // namespace hansa
