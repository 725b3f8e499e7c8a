// The tasks of a step at a process host: how many, on which of the job's nodes, and what each finds in its environment.
// One machine plays all nodes of a job there.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "src/api/job_options/args.hpp"

namespace hansa::client {

using StepVariables = std::map<std::string, std::string>;

struct StepTask {
  std::uint32_t node = 0;   // of the step
  std::uint32_t local = 0;  // on that node
};

struct StepNode {
  std::uint32_t index = 0;  // among the job's nodes
  std::uint32_t cores = 0;
  std::vector<std::uint32_t> gpus = {};  // of the job's on this node, counted from 0
};

struct StepPlan {
  std::vector<std::string> nodes_of_job;
  std::vector<std::uint32_t> allowed_nodes;
  std::vector<StepNode> nodes;
  std::vector<StepTask> tasks;
  std::uint32_t cores_of_job = 1;   // on a node
  std::uint32_t gpus_per_task = 0;  // 0: each task sees all of its step
  std::uint32_t tasks_per_gpu = 0;  // likewise
  std::uint32_t gpus = 0;           // of the step, on a node; 0: all of the job
  std::uint32_t gpus_of_job = 0;    // on a node

  std::vector<std::string> node_names() const;
  std::uint32_t cores() const;
};

// From the options, and else from the job's variables.
Result<StepPlan> plan_step(const Args& args, StepVariables job);

StepVariables task_variables(const StepPlan& plan, std::size_t task, std::uint64_t step, StepVariables job);

// One that lists a job's accelerators.
bool is_device_variable(std::string_view name);

// Of --output and its like. The letters in `kept` stay as they are.
std::string expand_step_file(const std::string& pattern, StepVariables task, std::string_view kept = "");

StepVariables current_variables();
std::vector<std::string> as_environment(const StepVariables& variables);

}  // namespace hansa::client
