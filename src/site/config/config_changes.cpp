#include "src/site/config/config_changes.hpp"

#include "messages/health.hpp"
#include "messages/policy.hpp"
#include "src/base/os/file_start.hpp"
#include "src/base/os/file_version.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/inventory.hpp"

#include <algorithm>

namespace hansa {
namespace {

std::string catalogue_text_of(const SiteConfig& config) {
  return read_file_start(config.platform.templates, 4U << 20U).value_or("");
}

void add_to_list(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ", ") + item;
}

}  // namespace

void ConfigChanges::begin(const std::string& config_path, const SiteVerdict& at_start, Judge judge) {
  judge_ = std::move(judge);
  config_path_ = config_path;
  started_with_ = at_start.config;
  note_reload(at_start);
}

void ConfigChanges::note_reload(const SiteVerdict& in_force) {
  const std::lock_guard lock(mutex_);
  config_in_force_ = in_force.config;
  policy_in_force_ = in_force.policy.text;
  catalogue_in_force_ = catalogue_text_of(in_force.config);
  files_ = in_force.files;
  judged_version_.clear();
}

std::string ConfigChanges::version_of_files() const {
  auto version = "|" + file_version(config_path_);
  for (const auto& file : files_) version += "|" + file_version(file);
  return version;
}

std::vector<Reason> ConfigChanges::differences(Instant now) {
  const std::lock_guard lock(mutex_);
  const auto version = version_of_files();
  if (version == judged_version_ && now - judged_at_ < std::chrono::minutes(1)) return found_;
  judged_version_ = version;
  judged_at_ = now;
  found_ = compare();
  return found_;
}

std::vector<SiteProblem> ConfigChanges::as_problems(std::vector<Reason> reasons, WallTime now) {
  std::vector<SiteProblem> problems;
  const std::lock_guard lock(mutex_);
  for (auto& reason : reasons) {
    const auto earlier = std::ranges::find(reported_, reason, &SiteProblem::what);
    const bool is_warning = reason.code == ReasonCode::reload_needed || reason.code == ReasonCode::restart_needed ||
                            reason.code == ReasonCode::policy_awaits_pool;
    problems.push_back({.what = std::move(reason),
                        .since = earlier == reported_.end() ? now : earlier->since,
                        .is_warning = is_warning});
  }
  reported_ = problems;
  return problems;
}

std::vector<Reason> ConfigChanges::compare() {
  const auto broken = [&](const std::string& file) {
    return Reason(ReasonCode::config_broken, {{"file", file}, {"path", config_path_}});
  };
  auto config = load_config(config_path_);
  if (!config) return {broken("hansad.toml")};
  const auto verdict = judge_(std::move(*config));
  files_ = verdict.files;
  std::vector<Reason> found;
  const auto inventory = Inventory(verdict.config).path();
  for (const auto& mistake : verdict.mistakes) {
    if (mistake.file != inventory) found.push_back(broken(mistake.file));  // SiteWatch reports lost files
  }
  if (auto missing = verdict.missing_policy(); !missing.empty()) found.push_back(std::move(missing));
  if (const auto files = found.empty() ? files_awaiting_reload(verdict) : ""; !files.empty())
    found.push_back({ReasonCode::reload_needed, {{"files", files}}});
  std::string keys;
  for (const auto& key : keys_awaiting_restart(started_with_, verdict.config)) add_to_list(keys, key);
  if (!keys.empty()) found.push_back({ReasonCode::restart_needed, {{"keys", keys}}});
  return found;
}

std::string ConfigChanges::files_awaiting_reload(const SiteVerdict& now) const {
  std::string files;
  if (awaits_reload(config_in_force_, now.config)) add_to_list(files, config_path_);
  if (now.policy.text != policy_in_force_) add_to_list(files, now.config.policy);
  if (!now.config.platform.templates.empty() && catalogue_text_of(now.config) != catalogue_in_force_)
    add_to_list(files, now.config.platform.templates);
  return files;
}

}  // namespace hansa
