#include "src/backends/shared/mount_settings.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/allowed.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/find_program.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

std::string_view value_after_pool(std::string_view text) {
  const auto equals = text.find('=');
  return equals == std::string_view::npos || equals == 0 ? "" : text.substr(equals + 1);
}

std::vector<std::string> in_both_spellings(const std::vector<std::string>& paths) {
  std::vector<std::string> spellings;
  for (const auto& path : paths) {
    if (path.empty()) continue;
    std::error_code error;
    spellings.push_back(std::filesystem::absolute(path, error).lexically_normal());
    const std::string real = std::filesystem::canonical(path, error);
    if (!error && real != spellings.back()) spellings.push_back(real);
  }
  return spellings;
}

void reserve_folders(const BackendSettings& settings, MountSettings& own) {
  auto of_site = settings.hidden;
  of_site.push_back(settings.state_folder);
  // Reserve the module files, but not their software: a job may bring its own Lmod or conda to the same path.
  if (const auto& modules = settings.modules; modules.is_offered)
    of_site.insert(of_site.end(), modules.paths.begin(), modules.paths.end());
  for (const auto& [name, path] : settings.datasets) of_site.push_back(path);
  own.site_folders = in_both_spellings(of_site);
  auto shared = settings.shared_paths;
  shared.push_back(settings.shim_path);
  own.shared_folders = in_both_spellings(shared);
  // A job may mount over a guest folder itself, but not over a folder that contains one. So the parents are reserved.
  for (const auto& path : in_both_spellings(own.guest_folders))
    own.shared_folders.push_back((std::filesystem::path(path) / "").parent_path().parent_path());
}

bool guests_see(std::string_view program, const BackendSettings& settings) {
  const auto holds_it = [&](const std::string& folder) { return path_is_within(program, folder); };
  return !program.empty() &&
         (!settings.own.of<SandboxSettings>().enabled || holds_it("/usr") ||
          std::ranges::any_of(in_both_spellings(settings.shared_paths), holds_it) ||
          std::ranges::any_of(in_both_spellings(settings.own.of<MountSettings>().guest_folders), holds_it));
}

std::string why_no_images(const FieldText& trial) {
  if (find_program("umoci", from_environment("PATH")).empty()) return "umoci is not installed";
  if (!trial.find("runtime").empty()) return {};
  return trial.find("problem").empty() ? "jobs can't have a private view" : std::string(trial.find("problem"));
}

}  // namespace

std::vector<BackendKey> mount_keys() {
  using Key = BackendKey;
  return {
      {"backend", "guest_folders",
       "Folders, files and devices of the host that guests see beside the system's. Data sets, shared paths and "
       "module_paths need no entry.",
       Key::List{&MountSettings::guest_folders, ReasonCode::allows_absolute_paths,
                 [](std::string_view text) { return text.starts_with('/'); }}},
      {"backend", "image_runtime",
       "The program that mounts images: bwrap, apptainer, or the path of either. Empty: the first that works here.",
       Key::Text{&MountSettings::image_runtime, ReasonCode::allows_runtime,
                 [](std::string_view text) {
                   return text.empty() || text == "bwrap" || text == "apptainer" || text.starts_with('/');
                 }}},
      {"backend", "image_paths",
       "Files and folders of the host that a pool's jobs see read-only in their images, such as a driver. The pool * "
       "means all pools.",
       Key::List{
           &MountSettings::image_paths,
           {ReasonCode::allows_list, {{"example", R"(["ascend=/usr/local/Ascend/driver"])"}}},
           [](std::string_view text) { return value_after_pool(text).starts_with('/') && !text.ends_with("=/"); }}},
      {"backend", "cdi_folders",
       "The folders with specifications of the Container Device Interface. A later folder overrides an earlier one.",
       Key::List{&MountSettings::cdi_folders, ReasonCode::allows_absolute_paths,
                 [](std::string_view text) { return text.starts_with('/'); }}},
      {"backend", "cdi_kinds",
       "The CDI kind of each pool's accelerators. A pool that is not named takes the kind of its model's vendor, or "
       "the "
       "only kind of the machine.",
       Key::List{&MountSettings::cdi_kinds,
                 {ReasonCode::allows_list, {{"example", R"(["a100=nvidia.com/gpu"])"}}},
                 [](std::string_view text) { return value_after_pool(text).contains('/'); }}},
  };
}

std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool) {
  std::vector<std::string> values;
  for (const auto& each : list) {
    if (each.starts_with(pool + "=") || each.starts_with("*=")) values.emplace_back(value_after_pool(each));
  }
  return values;
}

std::string name_in_list(const std::vector<std::string>& list, const Pool& pool) {
  const auto is_named = [&](const std::string& name) {
    return std::ranges::any_of(list, [&](const std::string& each) { return each.starts_with(name + "="); });
  };
  const auto earlier = std::ranges::find_if(pool.derived_from, is_named);
  return is_named(pool.name) || earlier == pool.derived_from.end() ? pool.name : *earlier;
}

std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool,
                                         const std::vector<Pool>& pools) {
  const auto known = std::ranges::find(pools, pool, &Pool::name);
  return values_for_pool(list, known == pools.end() ? pool : name_in_list(list, *known));
}

std::vector<std::string> mount_trial_words(const BackendSettings& settings, const Account& account) {
  std::vector<std::string> words{settings.shim_path, "--try-mounts", std::to_string(account.uid),
                                 std::to_string(account.gid)};
  if (!settings.takes_images) return words;
  if (const auto& named = settings.own.of<MountSettings>().image_runtime; !named.empty()) {
    words.push_back(named);
  } else {
    words.insert(words.end(), {"bwrap", "apptainer"});
  }
  return words;
}

void announce_mounts(const std::string& trial, const Account& account, BackendSettings& settings,
                     BackendAbilities& abilities) {
  auto& own = settings.own.of<MountSettings>();
  const auto found = FieldText::parse(trial).value_or(FieldText());
  const auto closed = own.has_private_view ? "" : closed_folder_on_the_way(account, settings.state_folder);
  own.mounts_folders = closed.empty() && (own.mounts_folders || found.number("folders") != 0);
  reserve_folders(settings, own);
  abilities.site_folders = own.site_folders;
  abilities.shared_folders = own.shared_folders;
  auto& labels = abilities.labels;
  labels.emplace_back(setup_label);
  if (guests_see(found.find("apptainer"), settings)) labels.emplace_back(apptainer_label);
  if (own.mounts_folders)
    labels.insert(labels.end(), {mounts_folder_label, mounts_environments_label, user_mounts_label, workspaces_label,
                                 workspace_copies_label, systems_label, disk_size_label});
  if (!settings.takes_images) return;
  if (const auto why = closed.empty() ? why_no_images(found) : account.name + " can't enter " + closed; !why.empty()) {
    abilities.limits += "; no images run here (" + why + ")";
    return;
  }
  own.runtime_found = found.find("runtime");
  labels.insert(labels.end(), {mounts_images_label, entrypoint_label});
  if (found.number("root_inside") != 0) labels.emplace_back(root_inside_label);
  if (own.has_layers) labels.emplace_back(writable_images_label);
  own.installs_packages = own.has_layers && found.number("root_inside") != 0;
  if (own.installs_packages) labels.emplace_back(system_packages_label);
}

}  // namespace hansa
