// What a script seems to need of the site where it is submitted. It is read as text: nothing is run or expanded.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hansa::client {

struct WorkflowTool {
  std::string name;
  bool is_step = false;  // true: the job only shares files with the tool; false: it needs the tool or other jobs live
};

std::optional<WorkflowTool> workflow_tool_of(std::string_view script);

// Whether srun starts an MPI program, which needs Slurm's process manager.
bool needs_pmi(std::string_view script);

}  // namespace hansa::client
