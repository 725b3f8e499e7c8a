#include "src/backends/process/cgroup_way.hpp"

#include <cmath>

namespace hansa {

// A user's systemd may end at the last logout, with its scopes. So it gets the jobs only if it runs the daemon too.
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
  // An earlier backend in this process may already have moved the daemon into its subgroup.
  const auto moved = std::string("/") + daemon_group;
  if (!place.group.ends_with(moved)) return {.group = place.group};
  if (place.group == moved) return {.group = "/"};  // the root of a container's cgroup namespace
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
