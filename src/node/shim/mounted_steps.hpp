// Steps under Slurm, of a job that has mounts.
//
// Slurm starts tasks outside the job's mounts. So the srun stand-in puts this program before each task's command, and
// it mounts the same on the task's node. An image lacks Slurm's own srun: a server outside the image runs that.
#pragma once

#include <string_view>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Starts the srun server, which the wrapper ends. Call it as the job's user, before entering the image. Sets errno.
bool start_step_server(const RunSpec& spec);

inline constexpr std::string_view task_option = "--task";

// `words`: the control folder, the folder to start in, the umask, the limits, the command, and a null. Returns only
// when it fails, with an exit code.
int become_task(char** words);

}  // namespace hansa
