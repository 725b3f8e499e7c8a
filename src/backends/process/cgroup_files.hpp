// Where cgroups are mounted, which one a process is in, and what their files say.
#pragma once

#include <optional>
#include <string>

namespace hansa {

// The mount point of a controller's cgroup v1 hierarchy, or of the v2 hierarchy if `controller` is empty.
std::optional<std::string> cgroup_mount(const std::string& controller);

// A process's cgroup in that hierarchy: "/process/7" for the line "4:memory:/process/7". "/" if it is not known.
std::string cgroup_of(const std::string& process, const std::string& controller);

bool has_cgroup_word(const std::string& path, const std::string& word);

}  // namespace hansa
