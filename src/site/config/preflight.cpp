#include "src/site/config/preflight.hpp"

#include "messages/health.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/site/backup/journal_at_start.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/backend_settings.hpp"
#include "src/site/config/inventory.hpp"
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

void try_backend(const SiteConfig& config, std::vector<std::string>& obstacles, std::vector<std::string>& warnings) {
  obstacles = obstacles_in_batch_system(config);
  const auto trial = obstacles.empty() ? verdict_of_trial(config) : Reason();
  if (trial.code == ReasonCode::trial_failed) obstacles.push_back(to_text(trial));
  if (!obstacles.empty()) return;
  for (const auto& reason : warnings_of_batch_system(config)) warnings.push_back(to_text(reason));
  if (trial.code == ReasonCode::trial_incomplete) warnings.push_back(to_text(trial));
}

}  // namespace

Preflight preflight(SiteVerdict verdict) {
  judge_machine(verdict);
  const auto& config = verdict.config;
  std::vector<std::string> obstacles;
  for (const auto& mistake : verdict.mistakes) obstacles.push_back(mistake.error.text);
  if (const auto missing = verdict.missing_policy(); !missing.empty()) obstacles.push_back(to_text(missing));
  if (const auto journal = check_journal_read_only(config); !journal) obstacles.push_back(journal.error().text);
  auto warnings = machine_warnings(config);
  for (const auto& warning : verdict.warnings) warnings.push_back(to_text(warning));
  if (const auto whole = Inventory(config).check(provided_files_of(config)); !whole)
    warnings.push_back(whole.error().text);
  if (obstacles.empty()) try_backend(config, obstacles, warnings);
  return {obstacles, warnings};
}

}  // namespace hansa
