#include "hansa/types/job_rights.hpp"

#include "hansa/types/service.hpp"
#include "messages/access.hpp"

namespace hansa {

static std::string person_called(const std::string& user, bool is_token) {
  return is_token ? user + " (token)" : user;
}

bool is_user_of(const Caller& caller, const std::string& user, const JobHome& home) {
  if (caller.user != user) return false;
  if (is_platform_user(user)) return true;
  switch (caller.kind) {
    case UserKind::local:
      return !home.by_token;
    case UserKind::namesake:
      return home.by_token;
    case UserKind::token:  // older jobs, and those that an operator submitted for a token's user, lack by_token
      return home.by_token || home.account != user;
    case UserKind::by_name:
      break;
  }
  return true;
}

bool speaks_for(const Caller& caller, const JobId& id, const JobRequest& request) {
  // A replica may act only on itself: the operator of its host could pose as it, and must not control the service.
  if (caller.job.number != 0 && is_of_service(request)) return id == caller.job;
  if (caller.is_operator || administers(caller, request.user)) return true;
  if (!is_user_of(caller, request.user, *request.home)) return false;
  return !caller.family_only || id.number == caller.job.number || request.home->parent == caller.job.number;
}

bool administers(const Caller& caller, std::string_view user) {
  return caller.org_role == OrgRole::administrator && organisation_id_of(user) == organisation_id_of(caller.user);
}

bool sees_every_job(const Caller& caller) {
  return caller.is_operator || (caller.sees_others && !caller.family_only && !is_platform_user(caller.user));
}

bool sees_work_of(const Caller& caller, std::string_view user) {
  return is_platform_user(user) ? caller.is_operator || administers(caller, user) : sees_every_job(caller);
}

bool sees_job(const Caller& caller, const JobId& id, const JobRequest& request) {
  return sees_work_of(caller, request.user) || speaks_for(caller, id, request);
}

bool sees_guest(const Caller& caller, const SiteName& origin, const JobRequest& request) {
  if (sees_every_job(caller) && sees_work_of(caller, request.user)) return true;
  return caller.kind == UserKind::by_name && !caller.family_only && caller.user == request.user + "@" + origin.value;
}

Error not_your_job(const Caller& caller, const std::string& job, const JobRequest& request) {
  const auto owner = person_called(request.user, request.user == caller.user && request.home->by_token);
  return refusal({ReasonCode::not_your_job, {{"job", job}, {"owner", owner}, {"user", person_of(caller)}}});
}

Reason with_family_hint(const Caller& caller, Reason why) {
  if (caller.family_only) why.add(ReasonCode::family_only);
  return why;
}

std::string person_of(const Caller& caller) {
  return person_called(caller.user, caller.kind == UserKind::namesake);
}

std::string person_of(const JobRequest& request) {
  return person_called(request.user, request.home->by_namesake);
}

}  // namespace hansa
