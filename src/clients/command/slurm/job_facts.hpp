// A job in the words of sacct and scontrol.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

struct JobFact {
  std::string_view name;
  int width;                                     // in sacct; below 0: to the left
  std::string (*of)(const nlohmann::json& job);  // null: only steps have it, or it is not measured
};

std::span<const JobFact> job_facts();
// By its name or the beginning of it, in any case; null when there is none.
const JobFact* find_job_fact(std::string_view name);
std::string job_fact(std::string_view name, const nlohmann::json& job);

// Host names where they are known, else names made of site and pool: "taihu-a100-[3-4]".
std::string node_list_of(const nlohmann::json& job);
// The same by the job's place alone; empty while its nodes are not known.
std::string nodes_given(const nlohmann::json& job);
// Slurm has no UNKNOWN, and tools give up a job whose state they don't know.
std::string slurm_state_of(const nlohmann::json& job);
// "3:0" or "0:9", of an outcome or a step.
std::string exit_code_and_signal(const nlohmann::json& end);
// "01:02:03", "1-02:03:04".
std::string clock_time(double seconds);

// With the words that tools look for.
Error invalid_job(Error error);
}  // namespace hansa::client
