// The seccomp filter of a guest. It refuses what Docker's default profile refuses to a container without capabilities,
// except the calls of MPI, PyTorch and profilers: perf_event_open, pidfd_getfd, and those that place memory on nodes.
#pragma once

#include "src/node/run/isolation.hpp"

namespace hansa {

// Filters the caller and all that it starts, and gives it a new session keyring. False with errno set on failure.
bool filter_calls(CallFilter filter);

// For root in a namespace that has no other user: calls that change to another user, or give a file to one, do nothing
// and succeed. Package managers make such calls, and stop if they fail.
bool pretend_other_users();

}  // namespace hansa
