// The environment of a job under Slurm: the spec's, joined with what Slurm gave the wrapper.
//
// Slurm's releases, plugins and prologs each set variables of their own, so the job gets all that the wrapper has,
// except what describes the account that called sbatch. If the spec and Slurm both set a variable, the job gets the
// value that it would have after a plain sbatch, unless Hansa sets it (docs/contributors/internals/slurm.md).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Over ssh, sbatch passes the login's environment on to the job. This variable lists its names, separated by spaces.
inline constexpr std::string_view login_variables = "HANSA_LOGIN_VARIABLES";

// `of_wrapper` and the result are lists of "NAME=value".
std::vector<std::string> batch_environment(const RunSpec& spec, const std::vector<std::string>& of_wrapper);

// Removes the variables that sbatch sets for mpirun. A job submitted from a job inherits them, and an old srun fails.
void drop_launcher_variables_of_sbatch(std::map<std::string, std::string>& environment);

}  // namespace hansa
