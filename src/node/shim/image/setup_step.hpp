// What runs before a job's script: the variables of a SIF image, the user's setup step, and the image's entrypoint.
//
// A shell does it and then becomes the script. So the step has the job's view, limits, log and signals, on every
// backend. Marks in the run's temporary folder tell the wrapper how the step went.
#pragma once

#include <string>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Puts all this before a command. The step runs once in a temporary folder: later commands only get its variables.
void run_after_setup(const RunSpec& spec, std::vector<std::string>& arguments);

// In the job's root, on such a command: an image may have no bash. Allocates nothing.
void choose_setup_shell(std::vector<char*>& arguments);

// When no process of the job is left. Names a step that failed, and clears the temporary home of what the step left.
void settle_setup(const RunSpec& spec, RunStatus& status);

}  // namespace hansa
