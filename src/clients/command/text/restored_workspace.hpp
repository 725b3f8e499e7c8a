// What the lists of workspaces and of development machines say after a restore of the site.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {

// `version` has the fields `added` and `files`. A job's remarks have the same two sentences (notes.toml).
inline std::string restored_workspace_text(const std::string& name, const nlohmann::json& version) {
  if (number_of(version, "files") == 0)
    return tr(
        "this site was restored from a backup that has no files of the workspace {}, so the workspace starts empty",
        name);
  return tr(
      "this site was restored from a backup, so the workspace {} went back to its version of {} and lacks any later "
      "changes",
      name, show_time(text_of(version, "added")));
}

}  // namespace hansa::client
