#include "src/backends/process/cgroup_way.hpp"

#include <cmath>

namespace hansa {

// A user's systemd may end with the last logout, and its scopes with it. It gets the jobs only if it has the daemon
// too.
static CgroupWay way_of_user_manager(const DaemonPlace& place) {
  const auto user = std::to_string(place.user);
  if (place.group.find("/user@" + user + ".service/") == place.group.npos)
    return {.why_not = "start hansad as a service of root or of your user manager (systemctl --user) to limit jobs"};
  const auto folder = place.runtime_folder.empty() ? "/run/user/" + user : place.runtime_folder;
  return {.manager = folder + "/systemd/private"};
}

CgroupWay choose_cgroup_way(const DaemonPlace& place) {
  if (place.under_systemd && place.user == 0) return {.manager = "/run/systemd/private"};
  if (place.under_systemd) return way_of_user_manager(place);
  if (place.in_root_group) return {.why_not = "hansad is in the machine's root cgroup; start it in one of its own"};
  // A part of this process that was here before may have moved it down already.
  const auto moved = std::string("/") + daemon_group;
  if (!place.group.ends_with(moved)) return {.group = place.group};
  if (place.group == moved) return {.group = "/"};  // the top of a container
  return {.group = place.group.substr(0, place.group.size() - moved.size())};
}

// The kernel's scale: nice 0 weighs 100, and each step divides by 1.25.
std::uint64_t cpu_weight_of(std::uint32_t nice) {
  return static_cast<std::uint64_t>(std::lround(100 / std::pow(1.25, nice)));
}

std::string scope_name(const std::string& run) {
  return "hansa-" + run + ".scope";
}

}  // namespace hansa
