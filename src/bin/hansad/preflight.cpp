#include "src/bin/hansad/preflight.hpp"

#include "src/bin/hansad/options.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

Loan most_promised(const std::vector<LendRule>& rules, const std::string& pool) {
  Loan most;
  for (const auto& rule : rules) {
    if (!is_meant(rule.pools, pool)) continue;
    most = {.by_time = true,
            .notice = std::max(most.notice, rule.terms.loan.notice),
            .least_run = std::max(most.least_run, rule.terms.loan.least_run)};
  }
  return most;
}

}  // namespace

Reason verdict_of_trial(const SiteConfig& config) {
  const auto* kind = find_backend(config.backend.kind);
  if (!config.backend.trial_job || kind == nullptr || kind->try_job == nullptr) return {};
  return kind->try_job(backend_settings(config, 0, nullptr));
}

std::vector<Reason> warnings_of_batch_system(const SiteConfig& config) {
  const auto* kind = find_backend(config.backend.kind);
  if (kind == nullptr || kind->batch_warnings == nullptr) return {};
  auto settings = backend_settings(config, 0, nullptr);
  if (const auto rules = load_policy(config.policy); rules && !rules->lend.empty())
    settings.loan_in = std::bind_front(most_promised, rules->lend);
  return kind->batch_warnings(settings);
}

std::vector<std::string> obstacles_in_batch_system(const SiteConfig& config) {
  const auto* kind = find_backend(config.backend.kind);
  if (kind == nullptr || kind->obstacles == nullptr) return {};
  return kind->obstacles(backend_settings(config, 0, nullptr));
}

}  // namespace hansa
