#include "protocol/controller/api/job_submission.hpp"

namespace hansa {

// With what the user left to the site. `limit` is 0 for a job that names its own.
static Submission completed(Submission submission, Duration limit, const Eligibility& eligibility,
                            const Origin& origin) {
  auto& request = submission.request;
  if (!request->dependencies.empty()) {
    auto& own = request.edit();
    own.dependencies = origin.resolve(own.dependencies);
  }
  if (limit > Duration{0} && request->resources.time_limit != limit) request.edit().resources.time_limit = limit;
  request = eligibility.narrowed(request, submission.needs);
  return submission;
}

ApiReply JobSubmission::submit(Now now, const Caller& caller, const SubmitJobs& call, Effects& out) {
  for (const auto& submission : call.jobs) {
    if (auto error = refuse(now, submission)) return std::move(*error);
  }
  if (auto error = quotas_.refuse(now, caller, call)) return std::move(*error);
  Submitted submitted;
  for (const auto& submission : call.jobs) {
    const auto limit = submission.names_time_limit ? Duration{0} : eligibility_.usual_time_limit(*submission.request);
    auto whole = completed(submission, limit, eligibility_, origin_);
    if (quotas_.keeps_at_fewest(caller, whole.request->resources)) whole.request.edit().resources.spread.grows = false;
    auto id = origin_.submit(now, whole, out);
    // All or none: a refusal before the first record changes nothing; the checks above leave no other.
    if (!id) return id.error();
    submitted.jobs.push_back(*id);
    submitted.time_limit = limit;
    submitted.request = origin_.find(*id)->record.request;
  }
  return ApiAnswer{std::move(submitted)};
}

ApiReply JobSubmission::submit_again(Now now, const Submission& submission, Effects& out) {
  if (auto error = refuse(now, submission)) return std::move(*error);
  const auto job = origin_.submit(now, submission, out);
  if (!job) return job.error();
  return ApiAnswer{Submitted{.jobs = {*job}}};
}

std::optional<Error> JobSubmission::refuse(Now now, const Submission& submission) const {
  // Asked again because the answer got lost: the job is there, whatever would be said of a new one.
  if (origin_.submitted_before(submission)) return std::nullopt;
  return refuse(now, *submission.request);
}

std::optional<Error> JobSubmission::refuse(Now now, const JobRequest& request) const {
  if (condition_.disk_full) {
    return overloaded({ReasonCode::site_disk_full, {{"site", options_.site.value}}});
  }
  if (origin_.active_count() >= options_.jobs_max) {
    return overloaded({ReasonCode::site_jobs_limit, {{"site", options_.site.value}, {"jobs", origin_.active_count()}}});
  }
  if (auto checked = origin_.check_dependencies(request); !checked) return checked.error();
  return eligibility_.refuse(now, request);
}

}  // namespace hansa
