// A wrapper that a batch system starts as the job's user, while the run's control folder stays root's.
//
// Problem: Slurm lets only a job's owner start steps in it, so the wrapper can't be root. But a user who could write to
// the control folder could remove the start claim. Idea: the user owns a few files there and can't create, rename or
// remove any. The wrapper asks for the claim in one and reports its end in another, and the daemon acts on them.
//
// Such a run starts only while the daemon is up.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "src/node/run/run_spec.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

inline constexpr const char* user_status_file = "user.status";

// --- In the daemon.
// Makes the user's files. False with errno set.
bool share_control_folder(int control_folder, RunSpec spec);
// Turn the wrapper's request into the start claim, and its report into the status. True if the file was made.
bool grant_claim(int control_folder);
bool accept_status(int control_folder);

// --- In the wrapper.
// Asks the daemon for the start claim once `is_ready` returns true, and waits for the answer or for SIGTERM.
ClaimAttempt ask_for_claim(int control_folder, const Claim& claim, const std::function<bool()>& is_ready);

}  // namespace hansa
