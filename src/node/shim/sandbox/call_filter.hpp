// The seccomp filter of a guest. It refuses what Docker's default profile refuses to a container without capabilities,
// except the calls of MPI, PyTorch and profilers: perf_event_open, pidfd_getfd, and those that place memory on nodes.
#pragma once

#include "src/node/run/isolation.hpp"

namespace hansa {

// For the caller and all that it starts. It also leaves its session's keyring. False with errno set.
bool filter_calls(CallFilter filter);

}  // namespace hansa
