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

// For an image, without privileges. bubblewrap or Apptainer starts this program in a container. That one hands its
// namespaces out and ends, and the caller joins them. So no process stands between a job and its wrapper or Slurm: its
// signals, descriptors, variables and exit status are its own. Empty, or what went wrong in the runtime's words.
std::string enter_container(const std::string& runtime, const std::vector<Bind>& mounts, const std::string& scratch);

inline constexpr std::string_view hand_out_option = "--hand-out-namespaces";
int hand_out_namespaces(int socket = 0);
// Joins the namespaces and the root that hand_out_namespaces() has sent. Returns false with errno set on failure.
bool join_namespaces(const Fd& user, const Fd& files, const Fd& root);

}  // namespace hansa
