// What a job uses, as `hansa job` and seff show it.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// As /v1/jobs/JOB/use has it. Empty if there are no samples, as from an older host or one that does not answer.
nlohmann::json use_of_job(Daemon& daemon, const nlohmann::json& job);

// For the processor, the memory and each accelerator: a label, and what it has used.
std::vector<std::pair<std::string, std::string>> use_lines(const nlohmann::json& use);

}  // namespace hansa::client
