// What a job uses, as `hansa job` and seff show it.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The job's use in the form of /v1/jobs/JOB/use. Empty without samples, as when the host is older or does not answer.
nlohmann::json use_of_job(Daemon& daemon, const nlohmann::json& job);

// Returns a label and a summary of the use for the processor, the memory and each accelerator.
std::vector<std::pair<std::string, std::string>> use_lines(const nlohmann::json& use);

}  // namespace hansa::client
