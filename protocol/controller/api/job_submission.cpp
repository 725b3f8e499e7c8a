#include "protocol/controller/api/job_submission.hpp"

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/centres.hpp"
#include "messages/jobs.hpp"
#include "messages/limits.hpp"
#include "messages/restore.hpp"
#include "protocol/billing/job_costs.hpp"
#include "protocol/billing/rental_views.hpp"
#include "protocol/controller/api/confinement.hpp"
#include "protocol/controller/api/job_lookup.hpp"
#include "protocol/controller/placement/deadlines.hpp"
#include "protocol/handoff/waiting_tasks.hpp"

namespace hansa {

// Fills in what the user left to the site. `limit` is the default time limit, or 0 if the job names its own.
static Submission completed(Submission submission, Duration limit, const Eligibility& eligibility,
                            const Origin& origin) {
  auto& request = submission.request;
  if (!request->dependencies.empty()) {
    auto& own = request.edit();
    own.dependencies = origin.resolve(own.dependencies);
  }
  if (limit > Duration{0} && request->resources.time_limit != limit) request.edit().resources.time_limit = limit;
  if (is_platform_user(request->user)) request.edit().home.edit().payload_bytes = submission.payload->size();
  request = eligibility.narrowed(request, submission.needs);
  return submission;
}

// Returns the request with the default time limit filled in, because that limit decides which pools the job fits.
static Shared<JobRequest> with_usual_time_limit(const Submission& submission, const Eligibility& eligibility) {
  auto request = submission.request;
  const auto limit = submission.names_time_limit ? Duration{0} : eligibility.usual_time_limit(*request);
  if (limit > Duration{0} && request->resources.time_limit != limit) request.edit().resources.time_limit = limit;
  return request;
}

ApiReply JobSubmission::submit(Now now, const Caller& caller, const SubmitJobs& call, Effects& out) {
  return take_in(now, caller, call, Source::user, out);
}

ApiReply JobSubmission::submit_again(Now now, const Caller& caller, const Submission& submission, Effects& out) {
  auto again = submission;
  if (!again.request->datasets->made.empty()) again.request.edit().datasets.edit().made.clear();
  if (refuse_deadline(now, *again.request, again.request->resources.time_limit)) {  // drop a deadline it can't meet
    auto& wishes = again.request.edit().wishes;
    if (wishes.is_patient()) wishes.prefer = Prefer::cheapest;
    wishes.deadline = wishes.start_by = {};
  }
  return take_in(now, caller, SubmitJobs{{again}}, Source::ended_job, out);
}

ApiReply JobSubmission::take_in(Now now, const Caller& caller, const SubmitJobs& call, Source source, Effects& out) {
  const bool is_new = source == Source::user;
  for (const auto& submission : call.jobs) {
    // The client is retrying after a lost answer. The job exists already, so the checks for new jobs do not apply.
    if (origin_.submitted_before(submission)) continue;
    const auto& request = *submission.request;
    const auto timed = with_usual_time_limit(submission, eligibility_);
    auto error = is_new ? refuse(now, caller, *timed, submission.needs) : refuse_for_site(now, *timed, {});
    if (!error && request.wishes.deadline.known())
      error = refuse_deadline(
          now, request,
          submission.names_time_limit ? request.resources.time_limit : eligibility_.usual_time_limit(request));
    if (error) return std::move(*error);
    auto marked = submission.request;
    mark_new_job(caller, marked);
    if (auto paid = billing::choose_budget(now, billing_, caller, marked); !paid) return paid.error();
    if (marked->home->rental.empty()) continue;
    if (!submission.names_time_limit) marked.edit().resources.time_limit = eligibility_.usual_time_limit(request);
    if (auto fits = billing::check_named_rental(now, billing_, *eligibility_.narrowed(marked, submission.needs)); !fits)
      return fits.error();
  }
  if (auto error = journal_.refuse(caller, call)) return std::move(*error);
  if (is_new || !options_.reruns_pass_limits || is_platform_user(caller.user)) {
    if (auto error = quotas_.refuse(now, caller, call)) return std::move(*error);
  }
  Submitted submitted;
  for (const auto& submission : call.jobs) {
    const auto limit = submission.names_time_limit ? Duration{0} : eligibility_.usual_time_limit(*submission.request);
    auto whole = completed(submission, limit, eligibility_, origin_);
    if (quotas_.keeps_at_fewest(caller, whole.request->resources)) whole.request.edit().resources.spread.grows = false;
    mark_new_job(caller, whole.request);
    eligibility_.settle_memory(whole.request);
    if (auto warning = eligibility_.settle_handing_on(whole.request); !warning.empty())
      submitted.host_warning = std::move(warning);
    if (auto warnings = billing::choose_budget(now, billing_, caller, whole.request))
      submitted.budget_warnings = std::move(*warnings);
    auto id = origin_.submit(now, whole, out);
    // Only the first job can fail here, given the checks above. So a call still submits all of its jobs or none.
    if (!id) return id.error();
    submitted.jobs.push_back(*id);
    submitted.time_limit = limit;
    submitted.request = origin_.find(*id)->record.request;
  }
  return ApiAnswer{std::move(submitted)};
}

std::optional<Error> JobSubmission::refuse(Now now, const Caller& caller, const JobRequest& request,
                                           const ScriptNeeds& needs) const {
  if (auto error = refuse_dependencies(caller, request)) return error;
  return refuse_for_site(now, request, needs);
}

// A job may depend only on jobs that the caller sees: a dependency reveals that a job exists, and when and how it ends.
std::optional<Error> JobSubmission::refuse_dependencies(const Caller& caller, const JobRequest& request) const {
  for (const auto& each : request.dependencies) {
    const auto task = waits_in_array(origin_, each.job) ? JobId::no_task : each.job.task;
    if (each.kind == DependencyKind::singleton || resolve_for(caller, origin_, each.job.number, task)) continue;
    const auto& site = options_.site;
    const Reason why{ReasonCode::dependency_not_found, {{"job", format_job(site, each.job)}, {"site", site.value}}};
    return refusal(with_family_hint(caller, why));
  }
  return std::nullopt;
}

std::optional<Error> JobSubmission::refuse_for_site(Now now, const JobRequest& request,
                                                    const ScriptNeeds& needs) const {
  if (options_.centre) return refusal({ReasonCode::centre_takes_no_jobs, {{"site", options_.site.value}}});
  if (const auto& why = condition_.original; !why.empty())
    return why.code == ReasonCode::original_may_run ? overloaded(why) : refusal(why);
  if (condition_.disk_full) {
    return overloaded({ReasonCode::site_disk_full, {{"site", options_.site.value}}});
  }
  if (origin_.active_count() >= options_.jobs_max) {
    return overloaded({ReasonCode::site_jobs_limit, {{"site", options_.site.value}, {"jobs", origin_.active_count()}}});
  }
  return eligibility_.refuse_needs(now, request, needs);
}

}  // namespace hansa
