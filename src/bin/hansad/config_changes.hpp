// ConfigChanges: what hansad.toml says by now that the daemon takes up only at a restart. Any thread.
#pragma once

#include <mutex>
#include <string>
#include <utility>

#include "messages/health.hpp"
#include "src/config/advice.hpp"
#include "src/os/file_version.hpp"
#include "src/service/api_service.hpp"

namespace hansa {

class ConfigChanges {
 public:
  void report(const std::string& path, const SiteConfig& started_with, WallTime now, DaemonHealth& health) {
    const auto version = file_version(path);
    const std::lock_guard lock(mutex_);
    if (std::exchange(version_, version) != version)
      found_ = {.what = compare(path, started_with), .since = now, .is_warning = true};
    if (!found_.what.empty()) health.problems.push_back(found_);
  }

 private:
  // Users read the status too, so it quotes no value.
  static Reason compare(const std::string& path, const SiteConfig& started_with) {
    const auto config = load_config(path);
    if (!config) return {ReasonCode::config_broken, {{"path", path}}};
    std::string keys;
    for (const auto& key : keys_awaiting_restart(started_with, *config)) keys += (keys.empty() ? "" : ", ") + key;
    return keys.empty() ? Reason() : Reason(ReasonCode::restart_needed, {{"keys", keys}});
  }

  std::mutex mutex_;
  std::string version_;
  SiteProblem found_;
};

}  // namespace hansa
