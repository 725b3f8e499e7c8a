// The steps of a job as sacct shows them: the batch script, and what srun started.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Describes the job's script as the step "batch", in the API's format for steps.
nlohmann::json batch_step(const nlohmann::json& job);
// The script comes first. A job that has not started has no steps. If its host does not answer, only the script shows.
std::vector<nlohmann::json> accounted_steps(Daemon& daemon, const nlohmann::json& job);
// The step's value for a field of sacct. `name` must be the full name of a JobFact.
std::string step_fact(const std::string& name, const nlohmann::json& job, const nlohmann::json& step);

}  // namespace hansa::client
