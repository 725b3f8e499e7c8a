// What hansa-squeue shows of a job: the columns of squeue(1).
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/clients/command/slurm/listing.hpp"

namespace hansa::client {

struct JobRow {
  const nlohmann::json* job = nullptr;
  bool is_strict = true;  // as Slurm does: show host names, and only Slurm's words for states and limits
  bool converts = true;   // show memory as "2G" instead of "2048M"; --noconvert turns it off
};

Listing<JobRow>::Columns job_columns();

// The value of one column, exactly as Slurm's squeue would print it. The column must exist.
std::string squeue_value(char letter, const nlohmann::json& job);
std::string squeue_value(const std::string& name, const nlohmann::json& job);

double run_seconds(const nlohmann::json& job);

// The value with which an sbatch option was submitted. Empty if the job did not have the option.
std::string submitted_option(const nlohmann::json& job, const char* name);

// Formats an API timestamp by SLURM_TIME_FORMAT, by default as "2026-03-01T16:34:56". An empty one stays empty.
std::string slurm_time_text(const std::string& utc);

}  // namespace hansa::client
