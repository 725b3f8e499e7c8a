// The command as a whole: hansa with its verbs, and Slurm's commands by their names.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

// Runs the command, prints its messages, and returns the exit code. `program` is the name by which it was started.
int run_command(std::string_view program, const std::vector<std::string>& arguments);

}  // namespace hansa::client
