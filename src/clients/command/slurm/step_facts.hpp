// The steps of a job in the words of sacct: its script, and what srun started.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The script, in the form that the API gives to steps.
nlohmann::json batch_step(const nlohmann::json& job);
// The script first. None of a job that has not started, and only the script while the job's host does not answer.
std::vector<nlohmann::json> accounted_steps(Daemon& daemon, const nlohmann::json& job);
// By the full name of a JobFact.
std::string step_fact(const std::string& name, const nlohmann::json& job, const nlohmann::json& step);

}  // namespace hansa::client
