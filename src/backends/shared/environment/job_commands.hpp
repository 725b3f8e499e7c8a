// The folder that is first in a job's PATH: hansa, under the names of Slurm's commands.
#pragma once

#include <string>

#include "src/backends/shared/disk/run_folders.hpp"

namespace hansa {

// Makes it beside the runs, with a link to the hansa that lies beside `shim`. With `copies` it gets the program itself:
// for other machines, and for users who can't reach that folder. Empty when it can't be made.
std::string place_commands(const RunFolders& folders, const std::string& shim, bool copies);

}  // namespace hansa
