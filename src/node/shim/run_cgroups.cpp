#include "src/node/shim/run_cgroups.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace hansa {

bool write_cgroup_file(const std::string& path, const std::string& value) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file.valid() && ::write(file.get(), value.data(), value.size()) == static_cast<ssize_t>(value.size());
}

// A group that hands controllers down may hold no process.
Reason divide_scope(const std::string& scope, const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) {
    if (scope.empty() || !plan.folder.starts_with(scope + "/")) continue;
    const auto own = scope + "/wrapper";
    if ((::mkdir(own.c_str(), 0755) != 0 && errno != EEXIST) || !write_cgroup_file(own + "/cgroup.procs", "0"))
      return {ReasonCode::cgroup_not_entered, {{"path", own}, {"error", std::strerror(errno)}}};
    for (const auto& [file, value] : plan.settings) {
      const auto controller = file.substr(0, file.find('.'));  // "memory" of "memory.max"
      if (!write_cgroup_file(scope + "/cgroup.subtree_control", "+" + controller))
        return {ReasonCode::cgroup_not_enabled,
                {{"controller", controller}, {"path", scope}, {"error", std::strerror(errno)}}};
    }
  }
  return {};
}

Reason make_cgroups(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) {
    if (::mkdir(plan.folder.c_str(), 0755) != 0 && errno != EEXIST)
      return {ReasonCode::cgroup_not_created, {{"path", plan.folder}, {"error", std::strerror(errno)}}};
    for (const auto& [file, value] : plan.settings) {
      if (!write_cgroup_file(plan.folder + "/" + file, value))
        return {ReasonCode::cgroup_limit_not_set,
                {{"limit", file + "=" + value}, {"path", plan.folder}, {"error", std::strerror(errno)}}};
    }
  }
  return {};
}

std::vector<std::string> process_files(const std::vector<CgroupPlan>& plans) {
  std::vector<std::string> files;
  for (const auto& plan : plans) files.push_back(plan.folder + "/cgroup.procs");
  return files;
}

bool enter_cgroups(const std::vector<std::string>& files) {
  for (const auto& path : files) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
    if (file < 0) return false;
    const bool entered = ::write(file, "0", 1) == 1;
    ::close(file);
    if (!entered) return false;
  }
  return true;
}

// The files of cgroups have no size.
std::int64_t cgroup_number(const std::string& path, const std::string& label, std::int64_t otherwise) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  char text[512] = "\n";
  if (!file.valid() || ::read(file.get(), text + 1, sizeof text - 2) <= 0) return 0;
  const char* line = std::strstr(text, ("\n" + label).c_str());
  return line == nullptr ? otherwise : std::strtoll(line + 1 + label.size(), nullptr, 10);
}

// v2 counts how often the group's own limit refused memory. v1 has only the peak, without and with swap.
static bool reached_own_limit(const CgroupPlan& plan) {
  if (plan.oom_file == "memory.events") return cgroup_number(plan.folder + "/memory.events", "oom ") > 0;
  constexpr std::int64_t refused_bytes_max = 1 << 20;  // the peak lacks the pages that were refused
  const auto peak = std::max(cgroup_number(plan.folder + "/memory.max_usage_in_bytes"),
                             cgroup_number(plan.folder + "/memory.memsw.max_usage_in_bytes"));
  return peak + refused_bytes_max >= cgroup_number(plan.folder + "/memory.limit_in_bytes");
}

// "oom_kill" counts kills for any cause, also for the limit of a group above or of the machine.
Reason why_killed_for_memory(const std::string& scope, const std::vector<CgroupPlan>& plans, bool was_killed) {
  for (const auto& plan : plans) {
    const auto kills = plan.oom_file.empty() ? 0 : cgroup_number(plan.folder + "/" + plan.oom_file, "oom_kill ", -1);
    if (kills == 0 || (kills < 0 && !(was_killed && reached_own_limit(plan)))) continue;
    return reached_own_limit(plan) ? ReasonCode::out_of_memory : ReasonCode::memory_shortage;
  }
  // A job that asked for no memory has no limit of its own.
  if (!scope.empty() && cgroup_number(scope + "/memory.events", "oom_kill ") > 0) return ReasonCode::memory_shortage;
  return {};
}

void kill_cgroups(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) write_cgroup_file(plan.folder + "/cgroup.kill", "1");
}

void remove_cgroups(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) ::rmdir(plan.folder.c_str());
}

}  // namespace hansa
