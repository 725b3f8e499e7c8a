// Chooses a Python as pyenv would. That Python and pyenv's own scripts travel as an environment, the other Pythons
// stay.
#include "src/api/job_needs/pyenv.hpp"

#include <algorithm>
#include <cstring>

#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool is_pyenv_root(const std::string& folder) {
  return path_exists(folder + "/shims") && path_exists(folder + "/versions") &&
         (folder.ends_with("pyenv") || path_exists(folder + "/libexec/pyenv"));
}

std::vector<std::string> entries_of_pyenv(const std::string& folder) {
  const auto opened = staging::open_folder(folder);
  return opened ? staging::names_in(opened->get()) : std::vector<std::string>();
}

// The shims, and the scripts that they run. Plugins without hooks only add commands, such as `pyenv install`.
void note_scripts_of_pyenv(const std::string& root, NeedCollector& found) {
  if (found.needs.named_environments.contains(root + "/shims")) return;
  std::vector folders{root + "/shims", root + "/bin", root + "/libexec", root + "/pyenv.d"};
  const auto plugins = root + "/plugins/";
  for (const auto& name : entries_of_pyenv(plugins)) {
    const auto plugin = plugins + name;
    if (path_exists(plugin + "/etc/pyenv.d"))
      folders.insert(folders.end(), {plugin + "/bin", plugin + "/etc", plugin + "/libexec"});
  }
  for (const auto& folder : folders) {
    if (path_exists(folder)) found.needs.named_environments.insert(folder);
  }
  found.prefixes.insert(root);
}

// The versions in $PYENV_VERSION, else in the nearest .python-version, else in the file of `pyenv global`.
std::vector<std::string> wanted_pythons(const std::string& root, const TextScope& scope, NeedCollector& found) {
  if (const auto named = scope.variable("PYENV_VERSION"); !named.empty()) return split_at_any(named, ":");
  auto folder = scope.path_of(".");
  while (!folder.empty() && !path_exists(folder + "/.python-version")) folder = staging::parent_of(folder);
  const auto file = folder.empty() ? root + "/version" : folder + "/.python-version";
  if (path_is_within(file, found.around().folder)) {
    found.note_path(from_folder + file, scope, PathUse::handled);
  } else if (path_exists(file)) {
    found.needs.single_files[file] = {};
  }
  std::vector<std::string> versions;
  for (const auto& line : split_at_any(small_text_file(file), "\r\n")) {
    if (const auto words = split_at_any(line, " \t"); !words.empty() && !words[0].starts_with('#'))
      versions.push_back(words[0]);
  }
  return versions;
}

// The folder of an installed version, or "". A prefix such as 3.12 means the latest release that begins with it.
std::string folder_of_python(const std::string& root, std::string version) {
  const auto versions = root + "/versions/";
  if (version.find('/') != version.npos && !path_is_within(plain_path(versions + version), versions)) return {};
  if (version.starts_with("python-") && !path_exists(versions + version)) version.erase(0, std::strlen("python-"));
  if (version.empty() || version.starts_with('.')) return {};
  if (path_exists(versions + version)) return plain_path(versions + version);
  std::string latest;
  for (const auto& name : entries_of_pyenv(versions)) {
    const bool fits =
        name.starts_with(version + ".") && name.find_first_not_of("0123456789.", version.size()) == name.npos;
    if (fits && ::strverscmp(name.c_str(), latest.c_str()) > 0) latest = name;
  }
  return latest.empty() ? "" : versions + latest;
}

// Returns the folders in which a shim looks for its program.
std::vector<std::string> note_chosen_pythons(const std::string& root, const TextScope& scope, NeedCollector& found) {
  std::vector<std::string> folders;
  for (const auto& version : wanted_pythons(root, scope, found)) {
    const auto folder = folder_of_python(root, version);
    if (folder.empty()) continue;
    found.needs.named_environments.insert(folder);
    if (found.needs.installs_packages && found.needs.install_target.empty()) found.needs.install_target = folder;
    folders.push_back(folder + "/bin");
  }
  for (const auto& folder : split_at_any(scope.variable("PATH"), ":")) {
    if (scope.path_of(folder) != root + "/shims") folders.push_back(folder);
  }
  return folders;
}

}  // namespace

std::string pyenv_root_of(const std::string& path) {
  auto folder = path;
  while (!folder.empty() && !is_pyenv_root(folder)) folder = staging::parent_of(folder);
  return folder;
}

bool holds_all_pythons(const std::string& path) {
  return is_pyenv_root(path.ends_with("/versions") ? staging::parent_of(path) : path);
}

std::string follow_pyenv(const std::string& marked, const TextScope& scope, NeedCollector& found) {
  const auto path = scope.path_of(marked), folder = staging::parent_of(path), root = staging::parent_of(folder);
  const bool is_shim = folder.ends_with("/shims");
  if (marked.empty() || !(is_shim || path.ends_with("/pyenv")) || !is_pyenv_root(root)) return marked;
  note_scripts_of_pyenv(root, found);
  const auto folders = note_chosen_pythons(root, scope, found);
  if (is_shim) return scope.search(folders, path.substr(folder.size() + 1));
  // `pyenv init` rewrites the shims, and fails if it can't. At a host they are read-only, and need no update.
  if (const auto rehash = root + "/libexec/pyenv-rehash"; path_exists(rehash))
    found.needs.single_files[rehash] = "#!/bin/sh\n";
  return marked;
}

}  // namespace hansa::client
