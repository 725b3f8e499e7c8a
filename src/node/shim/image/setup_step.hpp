// What runs before a job's script: the variables of a SIF image, the user's setup step, and the image's entrypoint.
//
// A shell does it and then becomes the script. So the step has the job's view, limits, log and signals, on every
// backend. Marks in the run's temporary folder tell the wrapper how the step went.
#pragma once

#include <string>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Wraps the command in a shell for all this. The setup step runs only once per run; later commands get its variables.
void run_after_setup(const RunSpec& spec, std::vector<std::string>& arguments);

// Falls back to /bin/sh for a command from run_after_setup() if the job's root has no bash. Allocates nothing.
void choose_setup_shell(std::vector<char*>& arguments);

// Call this when no process of the job is left. Reports a failed step, and removes the step's files from the home.
void settle_setup(const RunSpec& spec, RunStatus& status);

}  // namespace hansa
