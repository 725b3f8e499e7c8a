// A miss is a file that a run at another site looked for and did not find. The host lists the misses of a run, and the
// origin checks whether any of them exists at home.
// Contract: docs/contributors/protocol/04-handoff.md, "Files that a run misses".
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"

namespace hansa {

inline constexpr const char* misses_label = "hansa:misses";  // the site lists the misses of guests on one node

// What a job's origin does about its misses. It is decided at submission.
struct MissRules {
  bool are_checked = false;
  bool allows_second_run = false;   // a run that was stopped for a miss is repeated at home
  bool stops_for_settings = false;  // false: a missed personal setting, such as ~/.gitconfig, is only a warning
  // Folders of the origin that the host shows empty, so that it learns which name the job seeks inside them. Each is
  // absolute, or begins with "~/".
  std::vector<std::string> shown_folders{};
  static constexpr std::size_t shown_folders_max = 64;

  HANSA_FIELDS(are_checked, allows_second_run, stops_for_settings, shown_folders)
  bool operator==(const MissRules&) const = default;
};

// The misses of one run that exist at home.
struct MissedFiles {
  SiteName host;
  Epoch epoch;
  std::vector<std::string> paths{};  // absolute, at home
  static constexpr std::size_t paths_max = 20;
  bool stops = false;         // the run does not count; false: its user is only warned
  bool runs_at_home = false;  // the job gets a second run

  HANSA_FIELDS(host, epoch, paths, stops, runs_at_home)
  bool operator==(const MissedFiles&) const = default;
};

}  // namespace hansa
