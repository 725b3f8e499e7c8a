// The wrapper of one run: claims its start, runs its job, guards it, and keeps how it ended.
#pragma once

#include <vector>

#include "src/node/run/run_view.hpp"

namespace hansa {

// Exit codes of the wrapper, for the daemon that started it.
inline constexpr int wrapper_done = 0;        // the status file says how it ended
inline constexpr int wrapper_claim_lost = 3;  // somebody else made the claim
inline constexpr int wrapper_unusable = 4;    // the run's folder can't be read or written; no claim was made

// `notify` is a socket on which the wrapper writes the start's wall time (8 bytes) once the job runs; -1 for none. If
// it `waits`, it first reads a line there: what keeps the job from starting, or nothing. A wrapper with a guest's
// disk closes it once the status is written, and then only frees that disk.
// In a pod the run has no cgroups of its own, so `of_container` names those that count its kills for memory.
int run_wrapper(const char* control_folder, int notify, bool waits, const std::vector<CgroupPlan>& of_container = {});

}  // namespace hansa
