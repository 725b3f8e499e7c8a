// The environment variables that stand for options of srun. Those whose options have no effect here are left out.
#include <cstdlib>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"

namespace hansa::client {
namespace {

struct SrunVariable {
  const char* name;
  const char* option;
  bool is_flag = false;
};

// If two variables set the same option, the first in this table wins.
constexpr SrunVariable variables_of_steps[] = {
    {"SRUN_CPUS_PER_TASK", "cpus-per-task"},
    {"SRUN_ERROR", "error"},
    {"SRUN_EXPORT_ENV", "export"},
    {"SRUN_INPUT", "input"},
    {"SRUN_OUTPUT", "output"},
    {"SLURM_EPILOG", "epilog"},
    {"SLURM_EXACT", "exact", true},
    {"SLURM_EXCLUSIVE", "exclusive", true},
    {"SLURM_EXPORT_ENV", "export"},
    {"SLURM_IMMEDIATE", "immediate"},
    {"SLURM_KILL_BAD_EXIT", "kill-on-bad-exit"},
    {"SLURM_LABELIO", "label", true},
    {"SLURM_OVERLAP", "overlap", true},
    {"SLURM_PROLOG", "prolog"},
    {"SLURM_REMOTE_CWD", "chdir"},
    {"SLURM_STDERRMODE", "error"},
    {"SLURM_STDINMODE", "input"},
    {"SLURM_STDOUTMODE", "output"},
    {"SLURM_STEP_GRES", "gres"},
    {"SLURM_GRES", "gres"},
    {"SLURM_TASK_EPILOG", "task-epilog"},
    {"SLURM_TASK_PROLOG", "task-prolog"},
    {"SLURM_TIMELIMIT", "time"},
    {"SLURM_WAIT", "wait"},
    {"SLURM_WHOLE", "whole", true},
    {"SLURM_WORKING_DIR", "chdir"},
};

// These count as options only outside a job. Inside one they describe the job, and plan_step() reads them as defaults.
constexpr SrunVariable variables_of_allocations[] = {
    {"SLURM_ACCOUNT", "account"},
    {"SLURM_CONSTRAINT", "constraint"},
    {"SLURM_CPUS_PER_GPU", "cpus-per-gpu"},
    {"SLURM_CPUS_PER_TASK", "cpus-per-task"},
    {"SLURM_DEPENDENCY", "dependency"},
    {"SLURM_GPUS", "gpus"},
    {"SLURM_GPUS_PER_NODE", "gpus-per-node"},
    {"SLURM_GPUS_PER_TASK", "gpus-per-task"},
    {"SLURM_JOB_NAME", "job-name"},
    {"SLURM_JOB_NUM_NODES", "nodes"},
    {"SLURM_MEM_PER_CPU", "mem-per-cpu"},
    {"SLURM_MEM_PER_GPU", "mem-per-gpu"},
    {"SLURM_MEM_PER_NODE", "mem"},
    {"SLURM_NNODES", "nodes"},
    {"SLURM_NTASKS", "ntasks"},
    {"SLURM_NPROCS", "ntasks"},
    {"SLURM_NTASKS_PER_GPU", "ntasks-per-gpu"},
    {"SLURM_NTASKS_PER_NODE", "ntasks-per-node"},
    {"SLURM_OVERCOMMIT", "overcommit", true},
    {"SLURM_PARTITION", "partition"},
    {"SLURM_QOS", "qos"},
    {"SLURM_SIGNAL", "signal"},
};

// As in Slurm, a flag is set by an empty value, by "yes" and by a number other than 0.
void add_srun_variable(const SrunVariable& variable, Args& args) {
  const char* value = std::getenv(variable.name);
  if (value == nullptr || args.has(variable.option)) return;
  const bool is_empty = *value == 0;
  if (variable.is_flag ? is_empty || in_capitals(value) == "YES" || std::strtol(value, nullptr, 10) != 0 : !is_empty)
    args.given.emplace(args.given.begin(), variable.option, variable.is_flag ? "" : value);
}

}  // namespace

Args with_srun_variables(Args args, bool is_in_job) {
  for (const auto& variable : variables_of_steps) add_srun_variable(variable, args);
  if (is_in_job) return args;
  for (const auto& variable : variables_of_allocations) add_srun_variable(variable, args);
  return args;
}

}  // namespace hansa::client
