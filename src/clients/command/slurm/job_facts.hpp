// The fields of a job, as sacct and scontrol name and print them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

struct JobFact {
  std::string_view name;
  int width;                                     // the default in sacct; negative: aligned left
  std::string (*of)(const nlohmann::json& job);  // null if only steps have the field, or it is not measured
};

std::span<const JobFact> job_facts();
// Finds a field by its name or a prefix of it, ignoring case. Returns null if there is none.
const JobFact* find_job_fact(std::string_view name);
std::string job_fact(std::string_view name, const nlohmann::json& job);

// The job's nodes: host names where they are known, else names made of site and pool, as in "taihu-a100-[3-4]".
std::string node_list_of(const nlohmann::json& job);
// The nodes according to the job's field "where" alone. Empty while they are not known.
std::string nodes_given(const nlohmann::json& job);
// The job's state, but never UNKNOWN: Slurm lacks that state, and tools give up a job whose state they don't know.
std::string slurm_state_of(const nlohmann::json& job);
// Slurm's "code:signal", such as "3:0" or "0:9". `end` is a job's outcome or a step.
std::string exit_code_and_signal(const nlohmann::json& end);
// Formats a duration as "01:02:03" or "1-02:03:04".
std::string clock_time(double seconds);

// Adds Slurm's "Invalid job id specified" to a `not_found` error, because tools search for those words.
Error invalid_job(Error error);
}  // namespace hansa::client
