#include "src/site/config/verdict.hpp"

#include <unistd.h>

#include <filesystem>

#include "messages/config.hpp"
#include "messages/policy.hpp"
#include "src/backends/shared/environment/site_software.hpp"
#include "src/backends/shared/run_layout.hpp"
#include "src/base/keys/secret_file.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/nearest_existing.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/site/backup/peer_copies/revocations.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/backend_settings.hpp"
#include "src/site/config/changed_prices.hpp"
#include "src/site/config/client_secret.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/config/own_addresses.hpp"
#include "src/site/config/site_modules.hpp"

namespace hansa {
namespace {

// The folder need not exist yet: then its nearest existing parent is checked.
Status check_writable(const std::string& key, std::filesystem::path folder) {
  std::error_code error;
  folder = nearest_existing(folder);
  if (std::filesystem::is_directory(folder, error) && ::access(folder.c_str(), W_OK | X_OK) == 0) return success();
  const bool is_squashed = errno == EACCES && ::geteuid() == 0;
  return refusal({is_squashed ? ReasonCode::folder_root_squashed : ReasonCode::folder_not_writable,
                  {{"key", key}, {"path", folder.string()}}});
}

void judge_rules(SiteVerdict& verdict) {
  const auto& config = verdict.config;
  auto policy = judge_site_policy(config, ::geteuid());
  if (!verdict.note_reading(config.policy, policy)) return;
  verdict.policy = std::move(*policy);
  verdict.warnings.insert(verdict.warnings.end(), verdict.policy.warnings.begin(), verdict.policy.warnings.end());
  if (auto unpriced = warning_of_unpriced_pools(config, verdict.policy.rules); !unpriced.empty())
    verdict.warnings.push_back(std::move(unpriced));
}

// Checks the files that the daemon writes itself: none may be lost, and the prices and revocations must parse.
void judge_state(SiteVerdict& verdict) {
  const auto& config = verdict.config;
  const auto no_clock = [] { return WallTime{}; };
  const Inventory inventory(config);
  const auto own_files = own_files_of(config);
  if (auto whole = inventory.check(own_files); !whole) verdict.mistakes.push_back({inventory.path(), whole.error()});
  verdict.note_reading(prices_path(config), load_prices(config));
  const auto revocations = config.state + "/revocations";
  verdict.note_reading(revocations, sealed::Revocations::open({.path = revocations, .clock = no_clock}, {}));
}

void judge_secrets(SiteVerdict& verdict) {
  const auto& config = verdict.config;
  const auto& oidc = config.platform.oidc;
  verdict.note_reading(oidc.client_secret_file, read_client_secret(oidc.client_secret_file));
  verdict.note_reading(oidc.device_client_secret_file, read_device_client_secret(oidc.device_client_secret_file));
  if (!config.http.empty()) verdict.note_reading(config.api_token, read_secret_file(config.api_token));
}

}  // namespace

Reason SiteVerdict::missing_policy() const {
  if (policy.source != JudgedPolicy::Source::last_copy) return {};
  return {ReasonCode::policy_missing_rules_kept, {{"path", config.policy}}};
}

Status SiteVerdict::allows_change() const {
  if (!mistakes.empty()) return mistakes.front().error;
  const auto missing = missing_policy();
  return missing.empty() ? success() : Status(not_found(missing));
}

void log_warnings(const SiteVerdict& verdict) {
  const auto& path = verdict.config.policy;
  if (const auto missing = verdict.missing_policy(); !missing.empty())
    log_event(LogSeverity::error, "policy", {{"path", path}, {"text", to_text(missing)}});
  for (const auto& warning : verdict.policy.warnings)
    log_event(LogSeverity::warn, "policy", {{"path", path}, {"text", to_text(warning)}});
  for (const auto& slip : likely_slips(verdict.config))
    log_event(LogSeverity::warn, "configuration", {{"text", to_text(slip)}});
}

SiteVerdict judge_files(SiteConfig config) {
  SiteVerdict verdict{.config = std::move(config)};
  const auto& site = verdict.config;
  verdict.warnings = likely_slips(site);
  for (const auto& text : unwise_settings(site)) verdict.warnings.push_back(said(text));
  verdict.note_reading("hansad.toml", find_score(site.placement.score));
  verdict.files = {site.keys.identity, site.keys.transport};
  verdict.note_reading(site.keys.identity + " or " + site.keys.transport, load_keys(site.keys));
  judge_state(verdict);
  judge_rules(verdict);
  verdict.note_reading(site.backend.environment, read_preparation(site.backend.environment));
  if (site.backend.traits().runs_programs) {
    const auto shim = find_shim(site.backend.shim);
    verdict.note_reading(shim ? *shim : "hansa-shim", shim);
  }
  judge_secrets(verdict);
  return verdict;
}

void judge_machine(SiteVerdict& verdict) {
  const auto& config = verdict.config;
  const auto note = [&](const auto& outcome) {
    if (!outcome) verdict.mistakes.push_back({"hansad.toml", outcome.error()});
  };
  note(check_writable("state", config.state));
  note(check_writable("audit", config.audit));
  note(check_writable("socket", std::filesystem::path(config.socket).parent_path()));
  for (auto& error : addresses_not_own(config)) verdict.mistakes.push_back({"hansad.toml", std::move(error)});
  if (config.backend.traits().runs_programs) note(resolve_account(config.backend.run_as, config.backend.guest_user));
  auto with_modules = backend_settings(config, 0, nullptr);
  note(survey_modules(config, with_modules));
}

}  // namespace hansa
