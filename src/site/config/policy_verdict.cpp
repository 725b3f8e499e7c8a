#include "src/site/config/policy_verdict.hpp"

#include <unistd.h>

#include <cerrno>

#include "messages/policy.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/config/known_names.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

bool is_absent(const std::string& path) {
  return ::access(path.c_str(), F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

Result<JudgedPolicy> judge_policy_at(const std::string& path, const SiteConfig& config, uid_t daemon) {
  if (::access(path.c_str(), R_OK) != 0 && errno == EACCES)
    return internal_error({ReasonCode::policy_forbidden, {{"path", path}}});
  auto text = read_policy_text(path);
  return text ? judge_policy(std::move(*text), path, config, daemon) : text.error();
}

}  // namespace

Result<JudgedPolicy> judge_policy(std::string text, const std::string& name, const SiteConfig& config, uid_t daemon) {
  auto rules = parse_policy(text, name, config.billing.utc_offset_minutes);
  if (!rules) return rules.error();
  const auto known = known_names_of(config);
  const bool are_declared = config.backend.traits().pools_from.empty();
  auto warnings = misplaced_policy_keys(*rules);
  if (are_declared || !known.pools.empty()) {
    const auto unknown = unknown_pools_in(*rules, known.pools);
    if (are_declared && !unknown.empty())
      return usage_error(concerning(name, usage_error(warnings.empty() ? unknown.front() : warnings.front())));
    warnings.insert(warnings.end(), unknown.begin(), unknown.end());
  }
  if (auto usable = check_policy_accounts(*rules, daemon); !usable)
    return make_error(usable.error().kind, concerning(name, usable.error()));
  if (!may_lack_members(config.state)) warnings.append_range(unknown_sites_in(*rules, known.sites));
  for (auto& futile : futile_ranges_in(*rules)) warnings.push_back(std::move(futile));
  for (auto& warning : warnings) warning = concerning(name, usage_error(warning));
  return JudgedPolicy{JudgedPolicy::Source::file, std::move(text), std::move(*rules), std::move(warnings)};
}

Result<JudgedPolicy> judge_site_policy(const SiteConfig& config, uid_t daemon) {
  if (!is_absent(config.policy)) return judge_policy_at(config.policy, config, daemon);
  if (!is_absent(last_policy_path(config))) {
    auto last = judge_policy_at(last_policy_path(config), config, daemon);
    if (last) last->source = JudgedPolicy::Source::last_copy;
    return last;
  }
  if (Inventory(config).lists(policy_in_inventory))
    return not_found({ReasonCode::policy_missing, {{"path", config.policy}}});
  JudgedPolicy none{.rules = {.utc_offset_minutes = config.billing.utc_offset_minutes}};
  if (config.policy != default_config(config.folder).policy)
    none.warnings.push_back({ReasonCode::policy_never_there, {{"path", config.policy}}});
  return none;
}

void keep_last_policy(const JudgedPolicy& policy, const SiteConfig& config) {
  if (policy.source != JudgedPolicy::Source::file) return;
  Inventory(config).note(policy_in_inventory);
  const auto path = last_policy_path(config);
  if (const auto kept = read_policy_text(path); kept && *kept == policy.text) return;
  // If the copy can't be updated, delete it: a later start could use its old rules, and admit guests that are now
  // declined. A site that has neither the policy file nor the copy refuses to start.
  if (!replace_file(path, policy.text, {.is_synced = true})) ::unlink(path.c_str());
}

std::string last_policy_path(const SiteConfig& config) {
  return config.state + "/last_policy.toml";
}

}  // namespace hansa
