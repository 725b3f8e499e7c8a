// ConfigChanges: tells `hansa status` how the files on disk differ from the configuration in force. Any thread.
//
// Users read the status too, so a problem names a file and quotes nothing from it.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/site/config/verdict.hpp"

namespace hansa {

class ConfigChanges {
 public:
  using Judge = std::function<SiteVerdict(SiteConfig)>;

  // Sets the configuration to compare with; call it first. `judge` is the validation function that produced `at_start`.
  void begin(const std::string& config_path, const SiteVerdict& at_start, Judge judge);
  void note_reload(const SiteVerdict& in_force);

  const SiteConfig& started_with() const { return started_with_; }
  // Caches its result: the files are checked again when one has changed, and otherwise once a minute.
  std::vector<Reason> differences(Instant now);
  // Gives each reason the time at which it was first reported. Pass all current reasons: the others are forgotten.
  std::vector<SiteProblem> as_problems(std::vector<Reason> reasons, WallTime now);

 private:
  std::string version_of_files() const;
  std::vector<Reason> compare();
  std::string files_awaiting_reload(const SiteVerdict& now) const;

  std::string config_path_;
  Judge judge_;
  SiteConfig started_with_;  // before the backend added pools and labels
  std::mutex mutex_;
  SiteConfig config_in_force_;
  std::string policy_in_force_;
  std::string catalogue_in_force_;
  std::vector<std::string> files_;
  std::string judged_version_;
  Instant judged_at_{};
  std::vector<Reason> found_;
  std::vector<SiteProblem> reported_;
};

}  // namespace hansa
