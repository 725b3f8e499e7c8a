#include "src/clients/command/watch/scratch_folders.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/clients/command/submit/temporary_paths.hpp"

namespace hansa::client {

bool is_scratch_folder(const std::string& folder, const FileUses& uses) {
  std::set<std::string> made;  // a folder is sorted before the paths in it
  for (auto each = uses.lower_bound(folder); each != uses.end() && each->first.starts_with(folder); ++each) {
    const auto& [path, use] = *each;
    if (!path_is_within(path, folder)) continue;
    std::error_code error;
    if (use.is_made) made.insert(path);
    if (std::filesystem::is_directory(path, error)) {
      if (use.is_made && !is_in_temporary_folder(path)) return false;  // it waits for results
    } else if (path_exists(path) || !(use.may_be_new || is_within_any(path, made))) {
      return false;
    }
  }
  return true;
}

bool is_made_at_host(const std::string& folder, const FileUses& uses, const JobSurvey& survey) {
  const auto use = uses.find(folder);
  const bool is_made = use != uses.end() && (use->second.is_made || use->second.may_be_new);
  const auto& findings = survey.needs.findings;
  const auto named = std::ranges::find_if(findings, [&](const Finding& f) { return path_is_within(f.path, folder); });
  if (!is_in_temporary_folder(folder) || !(path_is_within(folder, "/tmp") || path_is_within(folder, "/var/tmp")))
    return is_made && named != findings.end() && named->kind == NeedKind::home;
  // Programs such as Open MPI make the folders that they choose themselves. If the script or a variable names the
  // folder, the program may expect it to exist already.
  const auto names_it = [&](const auto& variable) { return plain_path(variable.second) == folder; };
  return is_made || (named == findings.end() && std::ranges::none_of(survey.around.variables, names_it));
}

}  // namespace hansa::client
