// What hansa-squeue shows of a job: the columns of squeue(1).
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/clients/command/slurm/listing.hpp"

namespace hansa::client {

struct JobRow {
  const nlohmann::json* job = nullptr;
  bool is_strict = true;  // host names for nodes, and none but Slurm's words for states and limits
  bool converts = true;   // memory as "2G", else as "2048M"
};

Listing<JobRow>::Columns job_columns();

// One of them, as squeue itself has it.
std::string squeue_value(char letter, const nlohmann::json& job);
std::string squeue_value(const std::string& name, const nlohmann::json& job);

double run_seconds(const nlohmann::json& job);

// An option of sbatch as the job was given it; empty without it.
std::string submitted_option(const nlohmann::json& job, const char* name);

// One of the API's times as SLURM_TIME_FORMAT wants it, by default "2026-03-01T16:34:56"; empty for none.
std::string slurm_time_text(const std::string& utc);

}  // namespace hansa::client
