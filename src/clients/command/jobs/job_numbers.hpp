// Jobs by the numbers that Slurm's users know them by (hansa/types/job_number.hpp).
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/ids.hpp"

namespace hansa::client {

JobId id_of(const nlohmann::json& job);  // without its store

std::string slurm_job_id(const nlohmann::json& job);        // "1042"; of a task "10420000007"
std::string slurm_array_job_id(const nlohmann::json& job);  // "1042", also of what is no array, as in Slurm
std::string slurm_shown_id(const nlohmann::json& job);      // "1042", "1042_7", "1042_[8-100%10]"

// "a100-3", or the host when its nodes are not known.
std::string first_node(const nlohmann::json& job);

// A file's name as sbatch's --output has it: %j %J %A %a %x %u %N %n %t %s %b %%, each with a width as in %4a.
std::string expand_file_name(const std::string& pattern, const nlohmann::json& job);

}  // namespace hansa::client
