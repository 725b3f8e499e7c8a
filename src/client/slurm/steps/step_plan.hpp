// The tasks of a step at a process host: how many, on which of the job's nodes, and what each finds in its environment.
// One machine plays all nodes of a job there.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "src/job_description/args.hpp"

namespace hansa::client {

using StepVariables = std::map<std::string, std::string>;

struct StepTask {
  std::uint32_t node = 0;   // of the step
  std::uint32_t local = 0;  // on that node
};

struct StepPlan {
  std::vector<std::string> nodes;
  std::vector<StepTask> tasks;
  std::uint32_t cores_per_task = 1;
  std::uint32_t cores_of_job = 1;
  std::uint32_t gpus_per_task = 0;  // 0: each task sees all of its step
  std::uint32_t tasks_per_gpu = 0;  // likewise
  std::uint32_t gpus = 0;           // of the step, on a node; 0: all of the job
  std::uint32_t gpus_of_job = 0;    // on a node
};

// From the options, and else from the job's variables.
Result<StepPlan> plan_step(const Args& args, StepVariables job);

// `gpus`: which of the job's accelerators the step has, counted from 0.
StepVariables task_variables(const StepPlan& plan, std::size_t task, std::uint64_t step,
                             const std::vector<std::uint32_t>& gpus, StepVariables job);

// Of --output and its like. The letters in `kept` stay as they are.
std::string expand_step_file(const std::string& pattern, StepVariables task, std::string_view kept = "");

StepVariables current_variables();
std::vector<std::string> as_environment(const StepVariables& variables);

}  // namespace hansa::client
