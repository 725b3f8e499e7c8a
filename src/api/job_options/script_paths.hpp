// What a script seems to need of the site where it is submitted. It is read as text: nothing is run or expanded.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hansa::client {

struct WorkflowTool {
  std::string name;
  bool is_step = false;  // true: the job only shares files with the tool; false: it needs the tool or other jobs live
};

std::optional<WorkflowTool> workflow_tool_of(std::string_view script);

// Whether srun starts an MPI program, which needs Slurm's process manager.
bool needs_pmi(std::string_view script);
// Whether an srun of the script may start several tasks without --mpi, so that Slurm's MpiDefault decides their ranks.
bool leaves_ranks_to_default(std::string_view script, bool has_several_tasks);

// The variables to which the script gives a plain value, with that value: `export TZ=UTC`, `LC_ALL=C sort`.
std::vector<std::pair<std::string, std::string>> assignments_in(std::string_view script);

}  // namespace hansa::client
