#include "src/clients/command/submit/brought_modules.hpp"

#include <fnmatch.h>

#include <algorithm>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

static bool announces_modules(const nlohmann::json& site, const std::vector<std::string>& modules) {
  std::vector<std::string> labels;
  for (const auto& label : list_of(site, "labels")) labels.push_back(label.is_string() ? label.get<std::string>() : "");
  return !flag_of(site, "self") && std::ranges::all_of(modules, [&](const auto& name) {
    return std::ranges::any_of(labels_for_module(name),
                               [&](const auto& label) { return labels_meet(labels, {label}); });
  });
}

bool is_announced_elsewhere(const std::vector<std::string>& modules, const nlohmann::json& sites) {
  const auto all = list_of(sites, "sites");
  return std::any_of(all.begin(), all.end(), [&](const auto& site) { return announces_modules(site, modules); });
}

std::optional<ModuleFiles> files_of_modules(const JobNeeds& needs, const JobVariables& variables) {
  const auto home = variables.contains("MODULESHOME") ? plain_path(variables.at("MODULESHOME")) : usual_module_home();
  const auto modules = find_modules(needs.module_paths, needs.modules);
  if (!modules || home.empty()) return std::nullopt;
  ModuleFiles files{folders_of_module_command(home), {brought_modules_label}};
  if (is_on_every_machine(home)) files.host_labels.insert(interpreter_label(home, "module"));
  for (const auto& each : *modules) {
    if (std::ranges::any_of(each.effects.programs, [](const auto& path) { return path.starts_with("/usr/local/"); }))
      return std::nullopt;
    files.paths.insert(each.file);
    for (const auto* paths : {&each.folders, &each.others}) files.paths.insert(paths->begin(), paths->end());
  }
  return files;
}

KeptModules::KeptModules(const nlohmann::json& site, const JobNeeds& needs) {
  std::vector<std::string> patterns;
  for (const auto& label : list_of(site, "labels")) {
    const auto text = label.is_string() ? label.get<std::string>() : "";
    if (text.starts_with(kept_module_prefix)) patterns.push_back(text.substr(kept_module_prefix.size()));
  }
  if (patterns.empty()) return;
  auto paths = needs.module_paths;
  std::ranges::move(split_at_any(from_environment("MODULEPATH"), ":"), std::back_inserter(paths));
  auto files = list_modules(paths);
  for (const auto& each : find_modules(paths, needs.modules).value_or(std::vector<InstalledModule>()))
    files[each.name] = each.file;
  for (const auto& entry : files) {
    const auto& name = entry.first;
    const auto names_it = [&](const auto& pattern) {
      return ::fnmatch(pattern.c_str(), name.c_str(), FNM_LEADING_DIR | FNM_CASEFOLD) == 0;
    };
    if (std::ranges::none_of(patterns, names_it)) continue;
    modules_[real_path(entry.second)] = name;
    for (const auto& folder : read_module(name, entry.second).folders) modules_[real_path(folder)] = name;
  }
}

std::string KeptModules::touched_by(const std::string& path) const {
  const auto real = real_path(path);
  for (const auto& [kept, name] : modules_) {
    if (path_is_within(real, kept) || path_is_within(kept, real)) return name;
  }
  return {};
}

}  // namespace hansa::client
