// The kernel's means of isolation, one call each. None of them allocates, and each fails with errno set.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>

#include "hansa/types/reason.hpp"

namespace hansa {

// Like fork(), with further flags of clone(2).
pid_t fork_with(int flags);

// An ordinary user may make other namespaces only within a user namespace. Files of others then look like nobody's, and
// set-uid programs give nothing. Does nothing for root.
std::optional<ReasonId> enter_user_namespace();
// Call this in a new user namespace. It maps the caller's user and group to the ids that they had outside.
bool map_user(uid_t uid, gid_t gid);

// Call this in a user namespace. With a new cgroup namespace, a job could mount its cgroup again and write to it.
bool forbid_cgroup_namespaces();
// Blocks other processes' abstract Unix sockets, which no mount can hide. Needs Landlock of Linux 6.12.
bool forbid_foreign_sockets();
bool bring_up_loopback();

// Remounts one mount read-only, without the mounts below it. `flags` are further flags of mount(2).
bool make_read_only(const char* path, unsigned long flags = 0);

// Runs `steps` in a child that has these new namespaces. Empty when the machine allows all of it, else why not.
Reason try_in_namespaces(int flags, const std::function<std::optional<ReasonId>()>& steps);

}  // namespace hansa
