#include "protocol/controller/policy/user_quotas.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa {
namespace {

// The default limit for an organisation. Its jobs cost nothing while they wait for money, and could fill the queue.
constexpr std::uint64_t organisation_jobs_max = 10'000;

std::uint64_t jobs_in(const ArraySpec& array) {
  return std::max<std::uint64_t>(1, array.tasks.size());
}

std::uint64_t accelerators_of(const ResourceRequest& resources) {
  return std::uint64_t{resources.nodes} * resources.per_node.accelerators;
}

UserLimits limits_for(const Policy* policy, const std::string& user) {
  auto limits = policy ? policy->limits_of(user) : UserLimits{};
  if (!limits.jobs && is_platform_user(user)) limits.jobs = organisation_jobs_max;
  return limits;
}

}  // namespace

void UserQuotas::count(const JobId& id, const Origin::Job* job) {
  if (job != nullptr && !limits_for(policy_.get(), job->record.request->user).any()) return;
  const bool active = job && !std::holds_alternative<Ended>(job->record.state);
  if (!active) return use_.erase(id);
  const auto jobs = jobs_in(*job->record.array);
  use_.put(id, {.user = party_of(person_of(*job->record.request)),
                .jobs = jobs,
                .accelerators = jobs * accelerators_of(job->record.request->resources)});
}

std::optional<Error> UserQuotas::refuse(Now now, const Caller& caller, const SubmitJobs& call) {
  if (caller.is_operator) return std::nullopt;
  const auto limits = limits_for(policy_.get(), caller.user);
  if (!limits.any()) return std::nullopt;
  UserUse::Amount more;
  for (const auto& submission : call.jobs) {
    if (origin_.submitted_before(submission)) continue;
    const auto jobs = jobs_in(submission.array);
    more.jobs += jobs;
    more.accelerators += jobs * accelerators_of(submission.request->resources);
  }
  if (more.jobs == 0) return std::nullopt;
  return use_.refuse(now.instant, party_of(person_of(caller)), more, limits);
}

bool UserQuotas::keeps_at_fewest(const Caller& caller, const ResourceRequest& resources) const {
  if (!resources.spread.grows || resources.per_node.accelerators == 0 || !policy_ || caller.is_operator) return false;
  return policy_->limits_of(caller.user).accelerators.has_value();
}

}  // namespace hansa
