// What a submission does so that its site can check which files a run at another site misses (docs/users/travel.md).
#pragma once

#include <nlohmann/json.hpp>
#include <optional>

#include "src/clients/command/jobs/missed_files.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/submit/personal_settings.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

// The user's settings that a standing consent covers: the known ones, and those that runs have missed. Some of them
// may still have to stay, as why_setting_stays() tells.
std::vector<PersonalSetting> settings_of_user(const Project& project);
// Empty if the setting may leave.
std::string why_setting_stays(const PersonalSetting& setting);

// `form` must outlive it.
class SubmitMisses {
 public:
  SubmitMisses(Context& context, const Project& project, const SubmitForm& form);

  bool has_consent() const { return has_consent_; }
  // Whether a missed file could end the job for good: a host would notice it, and no second run is allowed.
  bool may_end_job() const;
  // Whether a host would run the job in the published system and list its misses. With the user's standing consent,
  // the job's installed programs then need no watched run.
  bool can_replace_evidence() const;

  // Read-only mounts for the settings that the job may read. There are none without the user's standing consent.
  std::vector<MountForm> personal_mounts(const Work& work, const SubmitForm& form) const;
  // Adds `needs.misses`, unless the site does not check this job.
  void add_to(const Work& work, const SubmitForm& form, nlohmann::ordered_json& job) const;

 private:
  bool has_host_with(const std::vector<std::string>& labels) const;
  bool sends_settings() const;

  Context& context_;
  const Project& project_;
  const SubmitForm& form_;
  bool is_checked_ = false;
  bool runs_as_user_ = false;
  bool has_consent_ = false;
  mutable std::optional<nlohmann::json> sites_;  // asked for when they are first needed
};

}  // namespace hansa::client
