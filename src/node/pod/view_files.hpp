// What the agent makes before the job's container mounts it. The agent's container has the same image.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// Else root would own them, or a read-only mount would refuse them. Returns those that it made: they are no results.
std::set<std::string> make_mount_points(const RunView& view);

// Programs such as PyTorch and ssh fail for a user without a name.
void write_account_files(const RunSpec& spec);

// The run's pods, before the kubelet's lines with the template's hostAliases.
void write_hosts(const std::vector<std::string>& addresses);

}  // namespace hansa::kubernetes
