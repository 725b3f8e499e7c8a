// squeue --steps: the steps of running jobs, which their hosts are asked for.
#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"

namespace hansa::client {

struct StepRow {
  JobRow of_job;
  nlohmann::json step;  // as the API has it; the script is the step "batch"
};

Listing<StepRow>::Columns step_columns();

// The job's steps that are in `wanted`, such as "1042.0" or "1042_7.batch"; all if it is empty. If the host does not
// answer, that is said on standard error, and only the step "batch" is returned.
Result<std::vector<StepRow>> steps_of(Daemon& daemon, const JobRow& job, const std::set<std::string>& wanted);

}  // namespace hansa::client
