#include "src/clients/command/system/system_modules.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool is_kept_module(const std::vector<std::string>& patterns, const std::string& name) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), name.c_str(), FNM_LEADING_DIR | FNM_CASEFOLD) == 0;
  });
}

// The installations that a module names itself, unlike those that its programs link to.
std::set<std::string> own_installations(const InstalledModule& one) {
  std::set<std::string> folders;
  for (const auto& path : one.effects.searched) folders.insert(real_path(installation_of(path)));
  return folders;
}

// Whether a folder in /usr belongs to one installation, such as /usr/local/MATLAB, and not to all software.
bool is_installation_in_usr(const std::string& folder) {
  const auto above = staging::parent_of(folder), name = folder.substr(folder.rfind('/') + 1);
  return folder.starts_with("/usr/") && above != "/usr" && !name.ends_with("-linux-gnu") &&
         !is_among(name, " bin sbin lib lib64 libexec include share man info etc pkgconfig ");
}

// The reason if a module can't be published, whatever its folders hold.
std::string obstacle_of(const InstalledModule& one, FileFilter& filter) {
  if (!filter.passes_whole(real_path(one.file))) return tr("its module file is left out");
  if (one.effects.is_computed) return tr("it computes its folders when it is loaded");
  if (!one.missing.empty()) return tr("{} does not exist", one.missing);
  if (!one.others.empty()) return tr("it names {}, which belongs to no module", *one.others.begin());
  for (const auto& folder : one.folders) {
    const auto real = real_path(folder);
    if (real.rfind('/') == 0 || (is_system_path(real) && !is_on_every_machine(real)) ||
        !staging::why_folder_is_not_sent(real, "").empty())
      return tr("{} holds more than its software", real);
    if (!filter.passes_whole(real)) return tr("{} is left out", real);
  }
  return {};
}

}  // namespace

SystemModules::SystemModules(const std::vector<std::string>& paths, const std::vector<std::string>& kept,
                             FileFilter& filter) {
  for (const auto& path : paths) read_folder(path);
  for (const auto& path : paths_) filter.search(real_path(path));
  for (auto& each : by_file_) {
    if (is_kept_module(kept, each.second.installed.name))
      each.second.why_it_stays = tr("backend.modules_kept names it");
  }
  for (const auto& each : by_file_) {
    if (!each.second.why_it_stays.empty()) keep_files_of(each.second, filter);
  }
  for (auto& [file, found] : by_file_) {
    add_folders_of_others(found.installed);
    if (found.why_it_stays.empty()) found.why_it_stays = obstacle_of(found.installed, filter);
  }
}

void SystemModules::read_folder(const std::string& path) {
  if (!path.starts_with('/') || !path_exists(path) || std::ranges::count(paths_, path) > 0) return;
  paths_.push_back(path);
  for (const auto& [name, file] : list_modules({path})) {
    if (!file.ends_with(".lua") && !small_text_file(file).starts_with("#%Module")) continue;
    const auto& found = by_file_.emplace(file, Found{path, read_module(name, file)}).first->second;
    for (const auto& opened : found.installed.effects.module_paths) read_folder(opened);
  }
}

// A kept program may link to a free library. That library leaves if it is the installation of a module that is not
// kept.
void SystemModules::keep_files_of(const Found& kept, FileFilter& filter) const {
  const auto own = own_installations(kept.installed);
  filter.keep(kept.installed.file);
  for (const auto& folder : own) {
    if (is_installation_in_usr(folder)) filter.keep(folder);
  }
  for (const auto& path : kept.installed.others) {
    if (std::error_code error; std::filesystem::is_regular_file(path, error)) filter.keep(path);  // its licence, say
  }
  for (const auto& folder : kept.installed.folders) {
    const auto real = real_path(folder);
    const auto is_its_own = [&](const auto& other) {
      return other.second.why_it_stays.empty() && own_installations(other.second.installed).contains(real);
    };
    if (own.contains(real) || std::ranges::none_of(by_file_, is_its_own)) filter.keep(folder);
  }
}

// A module may name another one's folder in a variable, as in `setenv FFTW_ROOT`.
void SystemModules::add_folders_of_others(InstalledModule& one) const {
  std::erase_if(one.others, [&](const std::string& path) {
    for (const auto& other : by_file_) {
      const auto& folders = other.second.installed.folders;
      const auto holder = std::ranges::find_if(folders, [&](const auto& f) { return path_is_within(path, f); });
      if (holder != folders.end()) return one.folders.insert(*holder), true;
    }
    return false;
  });
}

std::set<std::string> SystemModules::software() const {
  std::set<std::string> paths;
  for (const auto& [file, found] : by_file_) {
    if (found.why_it_stays.empty()) paths.insert(found.installed.folders.begin(), found.installed.folders.end());
  }
  return paths;
}

std::set<std::string> SystemModules::published() const {
  std::set<std::string> names;
  for (const auto& [file, found] : by_file_) {
    if (found.why_it_stays.empty()) names.insert(found.installed.name);
  }
  return names;
}

std::map<std::string, std::string> SystemModules::staying() const {
  std::map<std::string, std::string> reasons;
  for (const auto& [file, found] : by_file_) {
    if (!found.why_it_stays.empty()) reasons.emplace(found.installed.name, found.why_it_stays);
  }
  return reasons;
}

void SystemModules::withhold(const std::string& folder, const std::string& why) {
  for (auto& [file, found] : by_file_) {
    if (found.why_it_stays.empty() && std::ranges::count(found.installed.folders, folder, real_path) > 0)
      found.why_it_stays = why;
  }
}

// Lists each module under its full name, and under each shorter name that `module load` would resolve to it.
std::vector<SystemModule> SystemModules::described() const {
  std::set<std::pair<std::string, std::string>> names;
  for (const auto& [file, found] : by_file_) {
    for (auto name = found.installed.name; !name.empty(); name = staging::parent_of(name))
      names.emplace(found.path, name);
  }
  std::vector<SystemModule> all;
  for (const auto& [path, name] : names) {
    const auto chosen = by_file_.find(find_module({path}, name).value_or(InstalledModule()).file);
    auto& entry = all.emplace_back(SystemModule{
        .path = path, .name = name, .stays = chosen == by_file_.end() || !chosen->second.why_it_stays.empty()});
    if (entry.stays) continue;
    const auto& installed = chosen->second.installed;
    for (const auto& folder : installed.folders) entry.folders.insert(entry.folders.end(), {folder, real_path(folder)});
    entry.folders.erase(std::unique(entry.folders.begin(), entry.folders.end()), entry.folders.end());
    entry.loads = installed.effects.modules;
    entry.opens = installed.effects.module_paths;
  }
  return all;
}

}  // namespace hansa::client
