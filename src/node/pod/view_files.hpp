// Files and mount points that the agent creates before the job's container mounts them. Both containers have one image.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// Creates nested mount points, as the kubelet would fail or make them root's. Returns them, to omit from results.
std::set<std::string> make_mount_points(const RunView& view);

// Adds the job's user to passwd and group, because programs such as PyTorch and ssh fail for a user without a name.
void write_account_files(const RunSpec& spec);

// Writes a hosts file with the run's pods first, and then the kubelet's lines, which have the template's hostAliases.
void write_hosts(const std::vector<std::string>& addresses);

}  // namespace hansa::kubernetes
