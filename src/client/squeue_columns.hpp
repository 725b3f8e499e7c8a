// What hansa-squeue shows of a job: squeue's columns by their letters.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>

#include "src/client/slurm_format.hpp"

namespace hansa::client {

std::span<const FormatName> squeue_names();
Result<LineFormat> parse_squeue_fields(std::string_view list);  // of --Format

// "N/A" for a letter that has no meaning here. Memory as "2G", or with `converts` false as "2048M".
std::string squeue_value(char letter, const nlohmann::json& job, bool converts = true);

// The same with host names for nodes, and with none but Slurm's states.
std::string strict_squeue_value(char letter, const nlohmann::json& job, bool converts = true);

double run_seconds(const nlohmann::json& job);

}  // namespace hansa::client
