#include "src/site/systems/system_choice.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/base/text/split.hpp"

namespace hansa {
namespace {

// Follows `module load` through the published modules, and collects their folders.
class LoadedModules {
 public:
  LoadedModules(const Publication& publication, std::vector<std::string> paths)
      : all_(publication.modules), paths_(std::move(paths)) {
    paths_.insert(paths_.end(), publication.module_paths.begin(), publication.module_paths.end());
  }

  // Returns false if the module, or one that it loads, is not published.
  bool load(const std::string& name) {
    const auto* found = find(name);
    if (found == nullptr || found->stays) return false;
    const auto [known, is_new] = is_whole_.emplace(found, true);
    if (!is_new) return known->second;
    folders.insert(found->folders.begin(), found->folders.end());
    paths_.insert(paths_.begin(), found->opens.begin(), found->opens.end());
    for (const auto& other : found->loads) known->second = load(other) && known->second;
    return known->second;
  }

  // Loads a module that has this file, for a job that names the file by its path.
  bool load_holder_of(const std::string& path) {
    if (client::is_within_any(path, folders)) return true;
    const auto holder = std::ranges::find_if(all_, [&](const SystemModule& each) {
      return !each.stays && std::ranges::any_of(each.folders, [&](const auto& f) { return path_is_within(path, f); });
    });
    if (holder == all_.end()) return false;
    paths_.insert(paths_.begin(), holder->path);
    return load(holder->name);
  }

  std::set<std::string> folders;

 private:
  const SystemModule* find(const std::string& name) const {
    for (const auto& path : paths_) {
      const auto found =
          std::ranges::find_if(all_, [&](const SystemModule& each) { return each.name == name && each.path == path; });
      if (found != all_.end()) return &*found;
    }
    return nullptr;
  }

  const std::vector<SystemModule>& all_;
  std::vector<std::string> paths_;
  std::map<const SystemModule*, bool> is_whole_;
};

std::vector<std::string> list_in_variable(const JobPayload& payload, const char* name, char separator = ':') {
  const auto found = payload.environment.find(name);
  return found == payload.environment.end() ? std::vector<std::string>() : split(found->second, separator);
}

// The user may ask for other processors, and the programs in the job's folder may be built for them.
bool names_other_architecture(const ResourceRequest& resources, const ScriptNeeds& needs,
                              const std::string& architecture) {
  if (!needs.architectures.empty() && std::ranges::count(needs.architectures, architecture) == 0) return true;
  const auto has_other = [&](const std::vector<std::string>& names) {
    return std::ranges::count(names, architecture) < std::ssize(names);
  };
  return has_other(resources.architectures) ||
         std::ranges::any_of(resources.variants, has_other, &Variant::architectures);
}

// A script that calls Apptainer needs the host's, which is set up for that host's kernel and its guests.
bool asks_for_software_of_host(const JobRequest& request, const ScriptNeeds& needs) {
  return needs.host_software || std::ranges::count(needs.host_labels, apptainer_label) > 0 ||
         std::ranges::any_of(request.resources.labels, [](const auto& label) { return label.starts_with("module:"); });
}

bool suits_system(const JobRequest& request, const ScriptNeeds& needs) {
  const auto& resources = request.resources;
  return !is_platform_user(request.user) && !request.home->is_remote && needs.travel != TravelWish::never &&
         resources.nodes == 1 && resources.pflops == 0 && nodes_wanted(resources) <= 1 &&
         std::ranges::count(request.volumes, VolumeKind::image, &Volume::kind) == 0 &&
         !asks_for_software_of_host(request, needs);
}

bool lacks_watched_file(const Publication& publication, const JobPayload& payload) {
  return std::ranges::any_of(list_in_variable(payload, system_files_variable, '\n'), [&](const std::string& line) {
    return client::is_within_any(line.substr(line.find('\t') + 1), publication.left_out);
  });
}

// Notes the job's paths that the system holds. Returns false if it has only a part of one, or would hide one.
bool add_paths_of_job(const Publication& publication, const ScriptNeeds& needs, LoadedModules& modules,
                      std::vector<std::string>& held) {
  for (const auto& path : needs.paths) {
    const auto overlaps = [&](const auto& other) { return path_is_within(path, other) || path_is_within(other, path); };
    if (std::ranges::any_of(publication.left_out, overlaps)) return false;
    if (modules.load_holder_of(path) || client::is_within_any(path, publication.trees)) {
      held.push_back(path);
    } else if (is_system_path(path)) {
      return false;
    }
  }
  return true;
}

}  // namespace

JobSystem system_for(const Publication& publication, const JobRequest& request, const JobPayload& payload,
                     ScriptNeeds& needs) {
  const auto is_published = [&](const std::string& program) { return publication.programs.contains(program); };
  if (!suits_system(request, needs) || names_other_architecture(request.resources, needs, publication.architecture) ||
      !std::ranges::all_of(needs.programs, is_published) || lacks_watched_file(publication, payload))
    return {};
  JobSystem system{.series = publication.series,
                   .architecture = publication.architecture,
                   .module_home = publication.module_home,
                   .module_paths = publication.module_paths};
  LoadedModules modules(publication, list_in_variable(payload, "MODULEPATH"));
  // A module that was loaded before the submission may be unused. If the job uses its files, they are among its paths.
  for (const auto& name : list_in_variable(payload, "LOADEDMODULES")) modules.load(name);
  if (!std::ranges::all_of(needs.modules, std::bind_front(&LoadedModules::load, &modules)) ||
      !add_paths_of_job(publication, needs, modules, needs.published_paths))
    return {};
  for (const auto& [volume, is_compiled] : publication.parts) {
    if (volume.mount != "/" && !modules.folders.contains(volume.mount)) continue;
    system.volumes.push_back(volume);
    if (is_compiled) system.cpu_level = publication.cpu_level;
  }
  return request.volumes.size() + system.volumes.size() <= volumes_per_job_max ? system : JobSystem();
}

}  // namespace hansa
