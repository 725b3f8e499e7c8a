// Leaves nothing of a job's steps alive under Slurm.
//
// Steps are no children of the wrapper: it has to search all processes of the machine for the run's mark. Most jobs
// start no step, so the srun stand-in leaves a file when it starts one, and without that file there is no search.
#pragma once

#include <string>

#include "src/backends/process/claim.hpp"
#include "src/backends/process/run_spec.hpp"

namespace hansa {

// "NAME=value", which tells the stand-in where to leave the file.
std::string steps_variable(const RunSpec& spec);
void kill_steps(const RunSpec& spec, const ProcessIdentity& wrapper);

}  // namespace hansa
