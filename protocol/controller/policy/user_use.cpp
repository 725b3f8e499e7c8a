#include "protocol/controller/policy/user_use.hpp"

#include <algorithm>

#include "messages/limits.hpp"

namespace hansa {
namespace {

std::optional<Error> above(const std::string& user, ReasonId what, std::uint64_t has, std::uint64_t more,
                           const std::optional<std::uint64_t>& limit) {
  if (!limit || has + more <= *limit) return std::nullopt;
  return overloaded({what, {{"user", user}, {"has", has}, {"asked", more}, {"most", *limit}}});
}

}  // namespace

void UserUse::put(const JobId& job, Amount amount) {
  erase(job);
  auto& sum = sums_[amount.user];
  sum.jobs += amount.jobs;
  sum.accelerators += amount.accelerators;
  jobs_.emplace(job, std::move(amount));
}

void UserUse::erase(const JobId& job) {
  const auto gone = jobs_.extract(job);
  if (!gone) return;
  const auto sum = sums_.find(gone.mapped().user);
  sum->second.jobs -= gone.mapped().jobs;
  sum->second.accelerators -= gone.mapped().accelerators;
  if (sum->second.jobs == 0) sums_.erase(sum);
}

void UserUse::clear() {
  jobs_.clear();
  sums_.clear();
}

std::optional<Error> UserUse::refuse(Instant now, const std::string& user, const Amount& more,
                                     const UserLimits& limits) {
  const auto known = sums_.find(user);
  const Amount has = known == sums_.end() ? Amount{} : known->second;
  if (auto error = above(user, ReasonCode::user_jobs_limit, has.jobs, more.jobs, limits.jobs)) return error;
  if (more.accelerators > 0) {
    auto error =
        above(user, ReasonCode::user_accelerators_limit, has.accelerators, more.accelerators, limits.accelerators);
    if (error) return error;
  }
  if (!limits.submissions_per_minute) return std::nullopt;
  const auto per_minute = static_cast<double>(*limits.submissions_per_minute);
  if (!is_too_fast(now, user, static_cast<double>(more.jobs), per_minute)) return std::nullopt;
  return overloaded({ReasonCode::user_rate_limit, {{"user", user}, {"most", *limits.submissions_per_minute}}});
}

bool UserUse::is_too_fast(Instant now, const std::string& user, double jobs, double per_minute) {
  constexpr std::size_t remembered_max = 65'536;
  if (rates_.size() >= remembered_max && !rates_.contains(user)) rates_.clear();
  const TokenRate rate{.capacity = per_minute, .per_second = per_minute / 60};
  auto& bucket = rates_.try_emplace(user, rate, now).first->second;
  if (jobs > bucket.refill(rate, now)) return true;
  bucket.take(jobs);
  return false;
}

}  // namespace hansa
