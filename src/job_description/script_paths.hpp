// What a script seems to need of the site where it is submitted. It is read as text: nothing is run or expanded.
#pragma once

#include <string>
#include <string_view>

namespace hansa::client {

// A tool that calls back to this machine or waits for files of other jobs: "dask". Empty: none.
std::string tool_that_needs_home(std::string_view script);

// Whether srun starts an MPI program, which needs Slurm's process manager.
bool needs_pmi(std::string_view script);

}  // namespace hansa::client
