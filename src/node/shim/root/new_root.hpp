// The two ways in which a process makes a list of mounts its root. The first mount is the root itself.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/node/run/run_mounts.hpp"

namespace hansa {

// For the host's own files, as root or in a user namespace. Allocates nothing; false with errno set.
bool enter_mounts(const std::vector<Bind>& mounts);
// Tries enter_mounts() in a child process.
bool can_enter_mounts();
// For a guest's own root, within its private view. Read-only applies to submounts too; the host's root is unmounted.
bool enter_only_mounts(const std::vector<Bind>& mounts);
// Like enter_only_mounts(), in a new mount namespace, so that the job's other helpers keep their root.
bool enter_mounts_alone(const std::vector<Bind>& mounts);

// For an image, without privileges. bubblewrap or Apptainer starts a copy of this program in a container. The copy
// passes its namespaces to the caller and exits, and the caller joins them. So no runtime process stays between the job
// and its wrapper or Slurm to alter signals, descriptors, variables or exit status. Returns the runtime's error, or "".
std::string enter_container(const std::string& runtime, const std::vector<Bind>& mounts, const std::string& scratch);

inline constexpr std::string_view hand_out_option = "--hand-out-namespaces";
int hand_out_namespaces(int socket = 0);
// Joins the namespaces and the root that hand_out_namespaces() has sent. Returns false with errno set on failure.
bool join_namespaces(const Fd& user, const Fd& files, const Fd& root);

}  // namespace hansa
