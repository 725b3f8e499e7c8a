#include "src/site/config/site_modules.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/environment/site_software.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/inputs/submission_folder.hpp"

namespace hansa {
namespace {

// The labels are limited because they are part of the site record, which every member keeps.
constexpr std::size_t module_labels_max = 2'000;

// Where the shell command `module` comes from, according to the script backend.environment.
struct ModuleCommand {
  std::string home;
  bool is_operators = false;  // the script defines `module` itself, in a way that we can't analyse

  explicit ModuleCommand(const BackendConfig& backend) : home(backend.module_home) {
    constexpr std::string_view init = "/init/bash";
    for (const auto& command : client::shell_commands(client::small_text_file(backend.environment))) {
      const auto last = command.words.empty() ? "" : command.words.back();
      if (last.starts_with('/') && last.ends_with(init)) home = last.substr(0, last.size() - init.size());
      is_operators = is_operators || last == "module";
    }
    if (home.empty()) home = client::usual_module_home();
  }
};

class ModuleOffer {
 public:
  ModuleOffer(const BackendConfig& backend, const BackendSettings& settings)
      : files(client::list_modules(backend.module_paths)), backend_(backend), settings_(settings), command_(backend) {
    for (const auto* list :
         {&backend.module_paths, &settings.shared_paths, &settings.own.of<MountSettings>().guest_folders})
      declared_.insert(list->begin(), list->end());
    if (const auto account = resolve_account(backend.run_as, backend.guest_user)) guest_ = *account;
    lack_of_command_ = lack_of_command();
  }

  // What a guest lacks to load this module. If nothing, returns "" and adds the module's folders to `shown`.
  std::string lack_of(const std::string& name) {
    if (!lacks_.emplace(name, "").second) return lacks_[name];
    const auto found = client::find_module(backend_.module_paths, name);
    return lacks_[name] = found ? lack_of(*found) : "the module " + name;
  }

  const std::map<std::string, std::string> files;
  std::set<std::string> shown;

 private:
  bool is_sandboxed() const { return settings_.own.of<SandboxSettings>().enabled; }

  std::string lack_of_command() {
    if (!backend_.traits().has_local_software) return "this machine's software";
    if (client::path_exists(command_.home + "/init/bash"))
      return show(client::folders_of_module_command(command_.home));
    const bool may_be_defined = command_.is_operators || (!is_sandboxed() && !backend_.environment.empty());
    return may_be_defined ? "" : "the command module: install it, or set backend.module_home";
  }

  std::string lack_of(const client::InstalledModule& one) {
    if (!lack_of_command_.empty()) return lack_of_command_;
    const bool is_tcl_only =
        !command_.is_operators && !command_.home.empty() && !client::path_exists(command_.home + "/libexec/lmod");
    if (one.file.ends_with(".lua") && is_tcl_only) return "Lmod";
    if (!one.missing.empty()) return one.missing;
    if (one.effects.is_computed && is_sandboxed()) return "folders that the module computes";
    for (const auto& name : one.effects.modules) {
      const bool is_unknown = name == unknown_module && !is_sandboxed();
      if (auto lack = is_unknown ? "" : lack_of(name); !lack.empty()) return lack;
    }
    for (const auto& path : one.others) {
      if (is_sandboxed() && !is_given(path)) return path;
    }
    auto folders = one.folders;
    folders.insert(client::real_path(one.file));
    return show(folders);
  }

  // Adds all folders to `shown` and returns "", or adds none and returns the first folder that a guest may not see.
  std::string show(const std::set<std::string>& folders) {
    for (const auto& folder : folders) {
      if (!is_readable(folder) || (!is_given(folder) && is_private(folder))) return folder;
    }
    for (const auto& folder : folders) {
      if (!is_given(folder)) shown.insert(folder);
    }
    return {};
  }

  bool is_given(const std::string& path) const {
    return client::is_on_every_machine(path) || client::is_within_any(path, declared_) ||
           client::is_within_any(path, shown);
  }

  bool is_readable(const std::string& path) const {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0 || !closed_folder_on_the_way(guest_, path).empty()) return false;
    return !guest_.switch_user || (facts.st_mode & S_IROTH) != 0 || facts.st_uid == guest_.uid ||
           std::ranges::count(guest_.groups, facts.st_gid) > 0;
  }

  // Whatever a module file names, guests must not see a home, a top-level folder or the site's own folders.
  bool is_private(const std::string& path) const {
    const auto overlaps = [&](const std::string& own) {
      return path_is_within(own, path) || path_is_within(path, own);
    };
    return path.rfind('/') == 0 || is_system_path(path) || (is_sandboxed() && path_is_within(path, "/home")) ||
           !staging::why_folder_is_not_sent(path, from_environment("HOME")).empty() ||
           overlaps(settings_.state_folder) || std::ranges::any_of(settings_.hidden, overlaps);
  }

  const BackendConfig& backend_;
  const BackendSettings& settings_;
  const ModuleCommand command_;
  Account guest_;
  std::set<std::string> declared_;
  std::string lack_of_command_;
  std::map<std::string, std::string> lacks_;
};

// An alias for "python/3.11" also serves as one for "python", unless the site has a real module of that name.
std::map<std::string, std::string> aliases_of(const BackendConfig& backend) {
  std::map<std::string, std::string> aliases;
  for (const auto& text : backend.module_aliases) {
    const auto name = text.substr(0, text.find('='));
    const auto bare = name.substr(0, name.rfind('/'));
    aliases[name] = text.substr(name.size() + 1);
    if (client::list_modules(backend.module_paths, bare).empty()) aliases.emplace(bare, aliases[name]);
  }
  return aliases;
}

Status fit_module_labels(std::vector<std::string>& labels) {
  if (labels.size() <= module_labels_max) return success();
  std::set<std::string> names;
  for (const auto& label : labels) names.insert(label.substr(0, label.find('=')));
  labels.assign(names.begin(), names.end());
  if (names.size() <= module_labels_max) return success();
  return refusal("backend.module_paths holds " + std::to_string(names.size()) + " modules, and a site can announce " +
                 std::to_string(module_labels_max) + ": name fewer folders");
}

}  // namespace

Result<SiteModules> survey_modules(const SiteConfig& config, BackendSettings& settings) {
  const auto& backend = config.backend;
  SiteModules found;
  ModuleOffer offer(backend, settings);
  auto names = aliases_of(backend);
  settings.modules = {backend.module_paths, backend.module_home, names, backend.offer_modules};
  for (const auto& file : offer.files) names.emplace(file.first, file.first);
  for (const auto& [name, real_name] : names) {
    found.own.push_back(module_label(name));
    if (!backend.offer_modules) continue;
    const auto lack = offer.lack_of(real_name);
    if (lack.empty()) found.labels.push_back(module_label(name));
    if (!lack.empty())
      found.withheld.push_back(std::string(name).append(" is not announced: a guest lacks ").append(lack));
  }
  if (auto fits = fit_module_labels(found.labels); !fits) return fits.error();
  if (!found.labels.empty()) std::ranges::copy(offer.shown, std::back_inserter(settings.module_paths));
  for (const auto& pattern : backend.modules_kept) found.labels.push_back(std::string(kept_module_prefix) + pattern);
  return found;
}

}  // namespace hansa
