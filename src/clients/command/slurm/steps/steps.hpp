// The ways in which srun starts a step. An Outcome is srun's exit code.
#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// Has Slurm's own srun start the step (slurm_step.cpp).
Outcome run_slurm_step(Args args);

// Starts the tasks itself, inside a job at a site without Slurm (local_step.cpp).
Outcome run_local_step(const Args& args);

// Starts a step from outside its job, as after salloc (step_server.cpp). The job serves `socket`: it receives the
// standard streams, the folder and the command line of each srun, and runs the step on its behalf.
Outcome run_remote_step(const Args& args, const std::string& socket, const std::string& server_uid);
// Serves `socket` for the user `owner` alone. The job lasts until the first connection sends an exit code or closes.
Outcome serve_steps(const std::string& socket, uid_t owner);
// Runs outside the image of a job under Slurm, and starts the job's steps. Standard input is the listening socket.
Outcome serve_image_steps();

// For a job with mounts under Slurm (mounted_step.cpp): rewrites the step so that each task gets the job's mounts, and
// changes to a folder that Slurm can see.
Status lead_tasks_into_mounts(Args& args, const std::string& run_folder);

}  // namespace hansa::client
