#include "src/api/job_needs/module_tree.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <functional>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_needs/pyenv.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

void list_modules_in(const std::filesystem::path& folder, const std::string& above, int depth_left,
                     std::map<std::string, std::string>& files) {
  std::error_code error, unused;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    const auto& path = entry->path();
    const auto name = (path.extension() == ".lua" ? path.stem() : path.filename()).string();
    if (!is_module_name(name) || !is_module_name(above + name) || name == "default") continue;
    if (entry->is_regular_file(unused)) files.emplace(above + name, path);
    if (depth_left > 0 && entry->is_directory(unused)) list_modules_in(path, above + name + "/", depth_left - 1, files);
  }
}

void add_software_folder(const std::string& path, std::set<std::string>& folders) {
  if (is_on_every_machine(path) || !path_exists(path)) return;
  folders.insert(installation_of(path));
  if (const auto real = real_path(path); !is_on_every_machine(real)) folders.insert(installation_of(real));
}

// Adds the installations that the programs in `folder` use by symbolic link or RPATH, as in Spack. Samples 8 programs.
void add_folders_of_programs(const std::string& folder, std::set<std::string>& folders) {
  if (is_on_every_machine(folder)) return;
  std::error_code error;
  std::filesystem::directory_iterator entry(folder, error);
  for (int left = 8; left > 0 && entry != end(entry); entry.increment(error), --left) {
    add_software_folder(entry->path(), folders);
    for (const auto& path : read_elf(entry->path()).value_or(ElfFile()).library_folders) {
      if (path.starts_with('/')) add_software_folder(plain_path(path), folders);
    }
  }
}

bool is_default_version(const std::string& name, const std::string& file) {
  const auto folder = staging::parent_of(file);
  if (real_path(folder + "/default") == real_path(file)) return true;
  for (const auto* settings : {"/.version", "/.modulerc", "/.modulerc.lua"}) {
    for (const auto& line : split_at_any(small_text_file(folder + settings), "\r\n")) {
      const auto words = split_at_any(line, " \t\"'(),/");
      const auto has = [&](const std::string& word) { return std::ranges::count(words, word) > 0; };
      if (!line.starts_with('#') && (has("default") || has("ModulesVersion")) && has(name.substr(name.rfind('/') + 1)))
        return true;
    }
  }
  return false;
}

}  // namespace

std::map<std::string, std::string> list_modules(const std::vector<std::string>& paths, const std::string& name) {
  constexpr int depth_max = 4;
  std::map<std::string, std::string> files;
  for (const auto& folder : paths) {
    const auto path = plain_path(std::filesystem::path(folder) / name);
    std::error_code error;
    for (const auto& file : {path + ".lua", path}) {
      if (!name.empty() && std::filesystem::is_regular_file(file, error)) files.emplace(name, file);
    }
    list_modules_in(path, name.empty() ? "" : name + "/", depth_max, files);
  }
  return files;
}

InstalledModule read_module(const std::string& name, const std::string& file) {
  InstalledModule found{name, file, read_module_text(small_text_file(file), name, file.ends_with(".lua"))};
  const auto& effects = found.effects;
  for (const auto& path : effects.searched) add_software_folder(path, found.folders);
  for (const auto& path : effects.programs) {
    add_folders_of_programs(path, found.folders);
    if (!path_exists(installation_of(path))) found.missing = path;
  }
  if (!effects.searched.empty() && std::ranges::none_of(effects.searched, path_exists))
    found.missing = effects.searched.front();
  auto own_name = "/" + in_lower_case(name);
  for (const auto& path : effects.named) {
    auto spelled = in_lower_case(path);
    for (auto* text : {&own_name, &spelled}) std::ranges::replace(*text, '-', '/');
    const bool is_own = name.find('/') != name.npos && spelled.find(own_name) != spelled.npos;
    if (is_own) add_software_folder(path, found.folders);
    if (!is_own && !is_system_path(path) && path_exists(path)) found.others.insert(path);
  }
  std::erase_if(found.folders,
                [all = found.folders](const auto& f) { return is_within_any(staging::parent_of(f), all); });
  std::erase_if(found.others, [&](const auto& path) { return is_within_any(path, found.folders); });
  return found;
}

std::optional<InstalledModule> find_module(const std::vector<std::string>& paths, const std::string& name) {
  if (!is_module_name(name) || name.find("..") != name.npos) return std::nullopt;
  auto files = list_modules(paths, name);
  const auto is_module = [](const auto& each) {
    return each.second.ends_with(".lua") || small_text_file(each.second).starts_with("#%Module");
  };
  if (std::ranges::any_of(files, is_module)) std::erase_if(files, std::not_fn(is_module));
  if (files.empty()) return std::nullopt;
  auto chosen =
      std::ranges::find_if(files, [](const auto& each) { return is_default_version(each.first, each.second); });
  if (chosen == files.end()) {
    chosen = std::ranges::max_element(
        files, [](const auto& a, const auto& b) { return ::strverscmp(a.first.c_str(), b.first.c_str()) < 0; });
  }
  return read_module(chosen->first, chosen->second);
}

std::optional<std::vector<InstalledModule>> find_modules(std::vector<std::string> paths,
                                                         std::vector<std::string> names) {
  std::vector<InstalledModule> all;
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto found = find_module(paths, names[i]);
    if (!found || found->effects.is_computed || !found->missing.empty()) return std::nullopt;
    for (const auto& name : found->effects.modules) add_module(name, names);
    paths.insert(paths.begin(), found->effects.module_paths.begin(), found->effects.module_paths.end());
    all.push_back(std::move(*found));
  }
  return all;
}

std::string usual_module_home() {
  for (const std::string home : usual_module_homes) {
    if (path_exists(home + "/init/bash")) return home;
  }
  return {};
}

// The interpreter of the `module` command, Lua or Tcl, may be installed outside `home`.
std::set<std::string> folders_of_module_command(const std::string& home) {
  if (is_on_every_machine(home)) return {};
  std::set<std::string> folders{home, real_path(home)};
  const auto lmod = small_text_file(home + "/libexec/lmod");
  const auto text = small_text_file(home + "/init/bash") + "\n" + lmod.substr(0, lmod.find('\n'));
  for (const auto& word : split_at_any(text, " \t\n\"'`!(){}=")) {
    if (word.starts_with('/') && (word.find("/bin/") != word.npos || word.ends_with(".tcl")))
      add_software_folder(word, folders);
  }
  std::erase_if(folders, [all = folders](const auto& f) { return is_within_any(staging::parent_of(f), all); });
  return folders;
}

std::string installation_of(const std::string& path) {
  for (auto part = path; part.size() > 1; part = staging::parent_of(part)) {
    if (!is_among(part.substr(part.rfind('/') + 1), " bin sbin lib lib64 libexec include ")) continue;
    const auto above = staging::parent_of(part);
    const bool is_too_wide = staging::parent_of(above).size() < 2 || above.ends_with("/.local") ||
                             holds_all_pythons(above) || path_exists(above + "/.bashrc") ||
                             path_exists(above + "/.ssh") ||
                             !staging::why_folder_is_not_sent(above, from_environment("HOME")).empty();
    return is_too_wide ? part : above;
  }
  return path;
}

}  // namespace hansa::client
