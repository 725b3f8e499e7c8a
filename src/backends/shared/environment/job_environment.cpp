#include "src/backends/shared/environment/job_environment.hpp"

#include <algorithm>
#include <cstdlib>

#include "hansa/types/datasets.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "src/backends/shared/environment/allocation_text.hpp"
#include "src/backends/shared/environment/shown_names.hpp"
#include "src/backends/shared/environment/slurm_environment.hpp"
#include "src/base/os/slurm_commands.hpp"
#include "src/base/os/step_log.hpp"
#include "src/node/run/batch_environment.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/run/short_tmp.hpp"

namespace hansa {

// Of a run on several nodes, the first node's: this machine plays them all, and the script runs once.
static void add_accelerators(const StartRun& start, const JobPlace& place, std::map<std::string, std::string>& out) {
  if (!place.chooses_accelerators) return;
  const auto& nodes = start.allocation.nodes;
  if (nodes.empty() || nodes.front().accelerators.empty()) return hide_accelerators(out);
  show_accelerators(place.model, nodes.front().accelerators, out);
}

// A job that was submitted from within another one has that one's variables.
static void drop_submitters_job(std::map<std::string, std::string>& out) {
  std::erase_if(out, [](const auto& variable) {
    const auto& name = variable.first;
    return name == export_variable || name == "HANSA_ARRAY_TASK_ID" || name == "HANSA_CHECKPOINT" ||
           name == "HANSA_CENTRE" || name == "HANSA_NOTICE" || name == "HANSA_IMAGE" || name == "HANSA_GPU_IDS" ||
           name == "SLURM_HANSA_NODE_CARDS" || name == "SLURM_STEP_ID" || name == "SLURM_STEPID" ||
           name.starts_with("HANSA_DATASET_") || name.starts_with("HANSA_SLURM_") || name.starts_with("HANSA_FOLDER") ||
           name.starts_with("HANSA_STEP") || name.starts_with("HANSA_POD_") ||
           (name.starts_with("BASH_FUNC_") && (variable.second.find("/.commands/") != std::string::npos ||
                                               variable.second.find("$HANSA_SLURM_") != std::string::npos));
  });
}

// No script is the outermost shell, even if no shell submitted it. At level 1, Debian's ~/.bash_logout clears the
// console, which fails without one, and under `set -e` a login shell then exits with 1.
static void nest_in_a_shell(std::map<std::string, std::string>& out) {
  if (auto& level = out["SHLVL"]; std::strtol(level.c_str(), nullptr, 10) < 1) level = "1";
}

// "taihu run=1 bytes=7340032 written=1772354096": the site, then what else is known.
static std::string source_text(const CheckpointSource& source) {
  return source.site.value + " run=" + std::to_string(source.epoch.value) + " bytes=" + std::to_string(source.bytes) +
         " written=" + std::to_string(source.written.unix_ms / 1000);
}

static void add_checkpoint(const StartRun& start, const JobPayload& payload, const JobPlace& place,
                           std::map<std::string, std::string>& out) {
  out.erase("HANSA_CHECKPOINT_FROM");
  if (start.request->checkpoint.empty()) return;
  out["HANSA_CHECKPOINT"] = place.work_folder + "/" + start.request->checkpoint;
  const auto& source = payload.checkpoint.source;
  if (source.exists()) out["HANSA_CHECKPOINT_FROM"] = source_text(source);
}

static void add_job(const StartRun& start, const JobPayload& payload, const JobPlace& place,
                    std::map<std::string, std::string>& out) {
  const auto& task = start.run.job.task;
  out["HANSA_JOB_ID"] = start.job_name;
  out["HANSA_JOB_USER"] = shown_user(start, payload);
  out["HANSA_JOB_NAME"] = start.request->name;
  if (task != JobId::no_task) out["HANSA_ARRAY_TASK_ID"] = std::to_string(task);
  out["HANSA_SITE"] = shown_host(start, place.site);
  out["HANSA_ORIGIN"] = shown_origin(start);
  if (start.request->route->exists()) out["HANSA_CENTRE"] = start.origin.value;
  out[std::string(run_mark)] = place.run;
}

// Sizes are those of one node, as the user asked for them.
static void add_allocation(const Allocation& allocation, std::map<std::string, std::string>& out) {
  out["HANSA_NODES"] = std::to_string(allocation.nodes.size());
  out["HANSA_NODELIST"] = format_where(allocation);
  out["HANSA_CPUS"] = std::to_string(allocation.per_node.cores);
  out["HANSA_MEMORY_MB"] = std::to_string(allocation.per_node.memory_mib);
  out["HANSA_GPUS"] = std::to_string(allocation.per_node.accelerators);
}

static void add_volumes(const StartRun& start, const JobPlace& place, std::map<std::string, std::string>& out) {
  for (const auto& [volume, folder] : start.volumes) {
    if (volume.kind == VolumeKind::image) out["HANSA_IMAGE"] = volume.name;
    if (volume.kind == VolumeKind::dataset && is_dataset_name(volume.name)) out[dataset_variable(volume.name)] = folder;
  }
  for (const auto& [name, path] : place.moved_datasets) out[dataset_variable(name)] = path;
  for (const auto& wish : start.request->wishes.datasets) {
    const auto held = place.datasets.find(wish.name);
    if (held != place.datasets.end()) out[dataset_variable(wish.name)] = held->second;
  }
}

// The submitter's folders for settings and packages would lead past it.
static void add_workspace(const JobRequest& request, std::map<std::string, std::string>& out) {
  if (out.erase(workspace_variable) > 0 && out.contains("HOME") && out.at("HOME") == workspace_path) out.erase("HOME");
  const auto* home = home_volume_in(request.volumes);
  if (home == nullptr) return;
  out[workspace_variable] = workspace_name_of(*home);
  out["HOME"] = workspace_path;
  for (const auto* name : {"XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME", "PYTHONUSERBASE"})
    out.erase(name);
}

// An image forgets what is installed into it. Debian's pip refuses even the home without the last variable.
static void install_into_workspace(std::map<std::string, std::string>& out) {
  if (!out.contains(workspace_variable) || !out.contains("HANSA_IMAGE")) return;
  const auto put_first = [&](const char* name, const char* folder) {
    out[name] = workspace_path + (folder + (out[name].empty() ? "" : ":" + out[name]));
  };
  put_first("PATH", "/.local/bin");
  put_first(out.contains("CONDA_ENVS_PATH") ? "CONDA_ENVS_PATH" : "CONDA_ENVS_DIRS", "/.conda/envs");  // never both
  out.emplace("PIP_BREAK_SYSTEM_PACKAGES", "1");
}

// A daemon that the user named stays.
static void add_commands(const JobHome& home, const JobPlace& place, std::map<std::string, std::string>& out) {
  if (!place.socket.empty() && !out.contains("HANSA_URL")) out.emplace("HANSA_SOCKET", place.socket);
  if (!place.tmp_folder.empty()) out["HANSA_STEPS"] = place.tmp_folder + steps_file;
  if (!place.tmp_folder.empty()) out["HANSA_NOTICE"] = place.tmp_folder + jobs_notice_file;
  if (home.has_folder()) out[home.is_remote ? "HANSA_FOLDER_REMOTE" : "HANSA_FOLDER"] = home.folder;
  out.erase("HANSA_MOUNTS");
  for (const auto& mount : home.mounts) out["HANSA_MOUNTS"] += mount.path + ",";
  if (place.submit_folder.empty()) out["HANSA_FOLDER_COPY"] = place.work_folder;
  if (place.commands_folder.empty()) return;
  auto& path = out["PATH"];
  if (const auto colon = path.find(':'); path.substr(0, colon).ends_with("/.commands")) path.erase(0, colon + 1);
  path = place.commands_folder + ":" + path;
}

// A login shell sets PATH anew, and keeps the functions that it inherits.
static void keep_commands_through_login(std::string_view script, std::map<std::string, std::string>& out) {
  const auto first_line = script.substr(0, script.find('\n'));
  const bool logs_in = first_line.find('l', first_line.find(" -")) != std::string_view::npos;
  if (!logs_in && script.find("/etc/profile") == std::string_view::npos) return;
  out["HANSA_SLURM_COMMANDS"] = out["PATH"].substr(0, out["PATH"].find(':'));
  for (const std::string name : slurm_commands)
    out["BASH_FUNC_" + name + "%%"] = "() { \"$HANSA_SLURM_COMMANDS/" + name + "\" \"$@\"\n}";
}

// The job's own site and an image have the right zone without TZ. Elsewhere, srun also gives it to a step whose
// --export drops TZ.
static void settle_time_zone(const StartRun& start, const JobPayload& payload, const JobPlace& place,
                             std::map<std::string, std::string>& out) {
  out.erase("HANSA_TIME_ZONE");
  if (!payload.passed_through.zone_implied) return;
  if (start.origin == place.site || std::ranges::count(start.request->volumes, VolumeKind::image, &Volume::kind) > 0) {
    out.erase("TZ");
  } else {
    out["HANSA_TIME_ZONE"] = out["TZ"];
  }
}

std::map<std::string, std::string> job_environment(const StartRun& start, const JobPayload& payload,
                                                   const JobPlace& place) {
  auto out = payload.environment;
  // Another site may have changed what this run executes.
  if (start.request->home->family_only) {
    for (const auto& name : start.request->home->withheld) out.erase(name);
  }
  const bool is_of_laptop = start.request->home->is_remote && !start.request->home->runs_as_account;
  if (start.is_foreign_at(place.site) || start.request->home->confined || is_of_laptop) fit_to_host(place.account, out);
  settle_time_zone(start, payload, place, out);
  fit_to_image(place.of_image, out);
  drop_submitters_job(out);
  drop_launcher_variables_of_sbatch(out);
  nest_in_a_shell(out);
  out.emplace("PATH", default_path);
  add_workspace(*start.request, out);
  out.emplace("HOME", place.home_folder);
  if (place.tmp_folder.empty()) {
    out.erase("TMPDIR");
  } else {
    // Scripts for sbatch get /tmp, as from Slurm. The others get a shorter path later (short_tmp.hpp).
    const bool is_too_long = place.tmp_folder.size() > usable_tmp_bytes_max && start.request->home->has_folder();
    out.emplace("TMPDIR", is_too_long ? "/tmp" : place.tmp_folder);
  }
  if (start.origin == place.site && start.request->home->runs_as_account) {
    for (const auto* name : {"USER", "LOGNAME"}) out.emplace(name, place.account.user);
  }
  add_volumes(start, place, out);
  install_into_workspace(out);
  add_commands(*start.request->home, place, out);
  add_job(start, payload, place, out);
  add_checkpoint(start, payload, place, out);
  add_allocation(start.allocation, out);
  add_accelerators(start, place, out);
  add_slurm_variables(start, payload, place, out);
  if (!copied_workspace_in(start.request->volumes).empty())
    out["SLURM_SUBMIT_DIR"] = out["PWD"] = start_in_copy(payload.workdir);
  if (!place.commands_folder.empty()) keep_commands_through_login(payload.script, out);
  return out;
}

}  // namespace hansa
