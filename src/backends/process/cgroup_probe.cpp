#include "src/backends/process/cgroup_probe.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <optional>

#include "src/backends/process/cgroup_files.hpp"
#include "src/backends/process/cgroup_way.hpp"
#include "src/backends/process/systemd_scope.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/shim/run_cgroups.hpp"

namespace hansa {
namespace {

bool make_group(const std::string& folder) {
  return ::mkdir(folder.c_str(), 0755) == 0 || errno == EEXIST;
}

bool is_there(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// Whether a group made below `slice` takes a value in `file`.
bool trial(const std::string& slice, const std::string& file, const std::string& value) {
  const auto group = slice + "/trial-" + std::to_string(::getpid());
  if (!make_group(group)) return false;
  const bool works = write_cgroup_file(group + "/" + file, value);
  ::rmdir(group.c_str());
  return works;
}

// In the unified hierarchy a controller is handed down level by level.
bool hand_down(const std::vector<std::string>& levels, const std::string& controller) {
  return std::all_of(levels.begin(), levels.end(), [&](const auto& level) {
    const auto file = level + "/cgroup.subtree_control";
    return has_cgroup_word(file, controller) || write_cgroup_file(file, "+" + controller);
  });
}

// Below the daemon's own group, so that what holds it holds its jobs; else at the top.
std::optional<std::string> probe_own(const std::string& controller, const std::string& file, const std::string& value,
                                     const std::string& site_mark) {
  const auto mount = cgroup_mount(controller);
  if (!mount) return std::nullopt;
  for (const auto& base : {*mount + cgroup_of("self", controller), *mount}) {
    const auto common = base + "/" + jobs_slice;
    const auto folder = common + "/" + site_mark;
    if (make_group(common) && make_group(folder) && trial(folder, file, value)) return folder;
    ::rmdir(folder.c_str());
    ::rmdir(common.c_str());
  }
  return std::nullopt;
}

DaemonPlace place_of_daemon(const std::string& mount) {
  const char* runtime_folder = std::getenv("XDG_RUNTIME_DIR");
  DaemonPlace place{.under_systemd = is_there("/run/systemd/system"), .user = ::geteuid()};
  place.group = cgroup_of("self", "");
  place.in_root_group = !is_there(mount + place.group + "/cgroup.type");  // only the root group has no type
  place.runtime_folder = runtime_folder != nullptr ? runtime_folder : "";
  return place;
}

// So that the next daemon can be started in this group as this one was. The kernel refuses it while jobs run there.
void join_again(const std::string& group) {
  for (const char* controller : {"-memory", "-pids", "-cpu"})
    write_cgroup_file(group + "/cgroup.subtree_control", controller);
  write_cgroup_file(group + "/cgroup.procs", "0");
  ::rmdir((group + "/" + daemon_group).c_str());
}

void remove_slice(const CgroupSlice& slice) {
  if (::rmdir(slice.folder.c_str()) == 0) ::rmdir(slice.folder.substr(0, slice.folder.rfind('/')).c_str());
  if (!slice.divided.empty()) join_again(slice.divided);
}

// Without the CPU controller the files are missing, and the nice value of each process counts instead.
void weigh_slice(const CgroupSlice& slice, std::uint64_t weight) {
  const auto common = slice.folder.substr(0, slice.folder.rfind('/'));
  const auto value = std::to_string(slice.unified ? weight : weight * 1024 / 100);
  for (const auto& group : {common, slice.folder})
    write_cgroup_file(group + (slice.unified ? "/cpu.weight" : "/cpu.shares"), value);
}

std::uint64_t memory_bytes(const Allocation& allocation) {
  return (allocation.per_node.memory_mib * allocation.nodes.size()) << 20;
}

void plan_memory(const CgroupSlice& slice, const Allocation& allocation, CgroupPlan& plan) {
  const auto bytes = std::to_string(memory_bytes(allocation));
  plan.settings.emplace_back(slice.unified ? "memory.max" : "memory.limit_in_bytes", bytes);
  const char* swap = slice.unified ? "memory.swap.max" : "memory.memsw.limit_in_bytes";
  if (slice.swap) plan.settings.emplace_back(swap, slice.unified ? "0" : bytes);
  plan.oom_file = slice.unified ? "memory.events" : "memory.oom_control";
}

void plan_cpu(const CgroupSlice& slice, const Allocation& allocation, CgroupPlan& plan) {
  const auto quota = std::to_string(std::uint64_t{allocation.per_node.cores} * allocation.nodes.size() * 100'000);
  if (slice.unified) {
    plan.settings.emplace_back("cpu.max", quota + " 100000");
  } else {
    plan.settings.emplace_back("cpu.cfs_quota_us", quota);
  }
}

}  // namespace

CgroupSlice Cgroups::probe_unified(const std::string& mount, const std::string& site_mark, const std::string& shim) {
  const std::vector<std::string> wanted{"memory", "pids", "cpu"};
  const auto offered = mount + "/cgroup.controllers";
  if (std::none_of(wanted.begin(), wanted.end(), [&](const auto& each) { return has_cgroup_word(offered, each); }))
    return {};  // v1 has them
  const auto way = choose_cgroup_way(place_of_daemon(mount));
  why_not_ = way.why_not;
  if (!way.manager.empty()) return probe_scopes(mount, way.manager, shim);
  if (!way.group.empty()) return probe_own_group(mount + (way.group == "/" ? "" : way.group), site_mark);
  return {};
}

// A wrapper without a run enters a scope, and is ended.
CgroupSlice Cgroups::probe_scopes(const std::string& mount, const std::string& manager, const std::string& shim) {
  auto wrapper = start_wrapper(shim, "/", true);
  if (!wrapper) return {};  // each start of a job will say why
  const auto entered =
      enter_new_scope_patiently(manager, {.process = wrapper->pid,
                                          .name = scope_name("trial-" + std::to_string(wrapper->pid)),
                                          .description = "Hansa finds out which limits jobs can have"});
  CgroupSlice slice{.in_scopes = true, .unified = true};
  if (entered) {
    const auto scope = mount + *entered;
    const auto has = [&](const char* controller) { return has_cgroup_word(scope + "/cgroup.controllers", controller); };
    slice.memory = has("memory");
    slice.swap = is_there(scope + "/memory.swap.max");
    slice.processes = choice_.counts_processes() && has("pids");
    slice.cpu = choice_.cpu_quota && has("cpu");
    scope_manager_ = manager;
    scopes_folder_ = scope.substr(0, scope.rfind('/'));
    if (const auto set = weigh_jobs_slice(manager, cpu_weight_of(choice_.nice)); !set)
      why_not_weighted_ = set.error().text;
  } else {
    why_not_ = "systemd creates no scopes for hansad: " + entered.error().text;
  }
  wrapper->handle.signal(SIGKILL);
  wrapper->handle.reap();
  return slice;
}

// A group that hands controllers down may hold no process, so this one moves down first.
CgroupSlice Cgroups::probe_own_group(const std::string& group, const std::string& site_mark) {
  const auto common = group + "/" + jobs_slice;
  const auto below = group + "/" + daemon_group;
  CgroupSlice slice{.folder = common + "/" + site_mark, .divided = group, .unified = true};
  if (make_group(below) && write_cgroup_file(below + "/cgroup.procs", "0") && make_group(common) &&
      make_group(slice.folder)) {
    const std::vector<std::string> levels{group, common, slice.folder};
    slice.memory = hand_down(levels, "memory") && trial(slice.folder, "memory.max", "max");
    slice.swap = is_there(slice.folder + "/memory.swap.max");
    slice.processes = choice_.counts_processes() && hand_down(levels, "pids") && trial(slice.folder, "pids.max", "max");
    slice.cpu = choice_.cpu_quota && hand_down(levels, "cpu") && trial(slice.folder, "cpu.max", "max 100000");
  }
  if (slice.sets_limits()) return slice;
  remove_slice(slice);
  why_not_ = "hansad can't divide its cgroup " + group + ": start it in one that belongs to it and holds nothing else";
  return {};
}

Cgroups Cgroups::probe(const LimitChoice& choice, const std::string& site_mark, const std::string& shim) {
  Cgroups found;
  found.choice_ = choice;
  if (!choice.enabled) return found;
  CgroupSlice unified;
  if (const auto mount = cgroup_mount("")) unified = found.probe_unified(*mount, site_mark, shim);
  if (unified.sets_limits()) found.slices_.push_back(unified);
  const auto own = [&](bool wanted, bool have, const char* controller, const char* file, const char* value,
                       bool CgroupSlice::*what) {
    if (!wanted || have) return;
    const auto folder = probe_own(controller, file, value, site_mark);
    if (!folder) return;
    CgroupSlice slice{.folder = *folder, .swap = is_there(*folder + "/memory.memsw.limit_in_bytes")};
    slice.*what = true;
    found.slices_.push_back(slice);
  };
  own(true, unified.memory, "memory", "memory.limit_in_bytes", "1073741824", &CgroupSlice::memory);
  own(choice.counts_processes(), unified.processes, "pids", "pids.max", "max", &CgroupSlice::processes);
  own(choice.cpu_quota, unified.cpu, "cpu", "cpu.cfs_quota_us", "-1", &CgroupSlice::cpu);
  for (const auto& slice : found.slices_)
    if (!slice.in_scopes) weigh_slice(slice, cpu_weight_of(choice.nice));
  return found;
}

std::string Cgroups::describe() const {
  if (!choice_.enabled) return "none: switched off";
  if (slices_.empty()) return "none: " + (why_not_.empty() ? "no cgroup here lets hansad set limits" : why_not_);
  std::string text;
  for (const bool unified : {true, false}) {
    std::string list;
    const auto add = [&](bool has, const char* word) {
      if (has) list.append(list.empty() ? "" : ", ").append(word);
    };
    for (const auto& slice : slices_) {
      if (slice.unified != unified) continue;
      add(slice.memory, "memory");
      add(slice.processes, "pids");
      add(slice.cpu, "cpu");
    }
    if (list.empty()) continue;
    text.append(text.empty() ? "" : "; ").append(unified ? "cgroup v2: " : "cgroup v1: ").append(list);
  }
  if (!why_not_weighted_.empty()) text += "; jobs have no lower priority than other services: " + why_not_weighted_;
  return text;
}

std::vector<CgroupPlan> Cgroups::plan(const std::string& run, const Allocation& allocation,
                                      const RunLimits& of_guest) const {
  const auto processes_max = of_guest.apply() ? of_guest.processes_max : choice_.processes_max;
  std::vector<CgroupPlan> plans;
  for (const auto& slice : slices_) {
    CgroupPlan plan{.folder = slice.in_scopes ? scope_of(run) + "/job" : slice.folder + "/" + run};
    if (slice.memory && memory_bytes(allocation) > 0) plan_memory(slice, allocation, plan);
    if (slice.processes && processes_max > 0) plan.settings.emplace_back("pids.max", std::to_string(processes_max));
    if (slice.cpu && allocation.per_node.cores > 0) plan_cpu(slice, allocation, plan);
    if (!plan.settings.empty()) plans.push_back(std::move(plan));
  }
  return plans;
}

std::string Cgroups::scope_of(const std::string& run) const {
  return scope_manager_.empty() ? std::string() : scopes_folder_ + "/" + scope_name(run);
}

void Cgroups::remove_slices() const {
  for (const auto& slice : slices_)
    if (!slice.in_scopes) remove_slice(slice);
}

}  // namespace hansa
