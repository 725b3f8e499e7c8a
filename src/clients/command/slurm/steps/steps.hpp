// The ways in which srun starts a step. An Outcome is srun's exit code.
#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// By Slurm's own srun (slurm_step.cpp).
Outcome run_slurm_step(Args args);

// In a job at a process host (local_step.cpp).
Outcome run_local_step(const Args& args);

// From outside, in an allocation of salloc at a process host (step_server.cpp). The allocation is a job that serves a
// socket: it takes the streams, the folder and the command line of each srun, and runs the step in its place.
Outcome run_remote_step(const Args& args, const std::string& socket, const std::string& server_uid);
// Ends with its first connection, which sends the exit code. Only `owner` may connect.
Outcome serve_steps(const std::string& socket, uid_t owner);
// Outside the image of a job under Slurm. Its standard input is the listening socket.
Outcome serve_image_steps();

// Under Slurm, in a job with mounts (mounted_step.cpp): changes the step so that each task mounts the same, and goes to
// a folder that Slurm sees.
Status lead_tasks_into_mounts(Args& args, const std::string& run_folder);

}  // namespace hansa::client
