// The folder that is first in a job's PATH: hansa, under the names of Slurm's commands.
#pragma once

#include <string>

#include "src/backends/shared/disk/run_folders.hpp"

namespace hansa {

// Creates that folder beside the runs, with a link to the hansa beside `shim`. With `copies` it gets a copy instead,
// for other machines and for users who can't reach the original. Returns the folder, or an empty path on failure.
std::string place_commands(const RunFolders& folders, const std::string& shim, bool copies);

}  // namespace hansa
