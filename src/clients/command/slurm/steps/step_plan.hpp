// Plans a step at a site without Slurm: how many tasks it has, on which nodes, and with which variables. With the
// process backend, one machine stands in for all nodes of a job.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "src/api/job_options/args.hpp"

namespace hansa::client {

using StepVariables = std::map<std::string, std::string>;

struct StepTask {
  std::uint32_t node = 0;   // an index into StepPlan::nodes
  std::uint32_t local = 0;  // the task's rank on that node
};

struct StepNode {
  std::uint32_t index = 0;  // among the job's nodes
  std::uint32_t cores = 0;
  std::vector<std::uint32_t> gpus = {};  // indices into the job's accelerators on this node
};

struct StepPlan {
  std::vector<std::string> nodes_of_job;
  std::vector<std::uint32_t> allowed_nodes;
  std::vector<StepNode> nodes;
  std::vector<StepTask> tasks;
  std::uint32_t cores_of_job = 1;   // per node
  std::uint32_t gpus_per_task = 0;  // 0: each task sees all accelerators of the step
  std::uint32_t tasks_per_gpu = 0;  // 0: tasks are not bound to one accelerator in groups
  std::uint32_t gpus = 0;           // the step's accelerators per node; 0: all that the job has
  std::uint32_t gpus_of_job = 0;    // per node

  std::vector<std::string> node_names() const;
  std::uint32_t cores() const;
};

// Plans by srun's options. The job's SLURM_… variables supply what the options leave open.
Result<StepPlan> plan_step(const Args& args, StepVariables job);

StepVariables task_variables(const StepPlan& plan, std::size_t task, std::uint64_t step, StepVariables job);

// Whether the variable lists a job's accelerators, as CUDA_VISIBLE_DEVICES does.
bool is_device_variable(std::string_view name);

// Expands %j, %t and so on in a pattern of --output, --error or --input. The letters in `kept` are not expanded.
std::string expand_step_file(const std::string& pattern, StepVariables task, std::string_view kept = "");

StepVariables current_variables();
std::vector<std::string> as_environment(const StepVariables& variables);

}  // namespace hansa::client
