#include "src/backends/wrapper/run_cgroups.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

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

// Both memory.oom_control (v1) and memory.events (v2) have a line "oom_kill N". The files of cgroups have no size.
bool out_of_memory_seen(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) {
    if (plan.oom_file.empty()) continue;
    const Fd file(::open((plan.folder + "/" + plan.oom_file).c_str(), O_RDONLY | O_CLOEXEC));
    char text[512] = {};
    if (!file.valid() || ::read(file.get(), text, sizeof text - 1) <= 0) continue;
    const char* line = std::strstr(text, "oom_kill ");
    if (line != nullptr && std::strtol(line + 9, nullptr, 10) > 0) return true;
  }
  return false;
}

void kill_cgroups(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) write_cgroup_file(plan.folder + "/cgroup.kill", "1");
}

void remove_cgroups(const std::vector<CgroupPlan>& plans) {
  for (const auto& plan : plans) ::rmdir(plan.folder.c_str());
}

}  // namespace hansa
