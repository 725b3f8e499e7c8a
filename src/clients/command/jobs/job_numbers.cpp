#include "src/clients/command/jobs/job_numbers.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/job_number.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/stream_path.hpp"

namespace hansa::client {

JobId id_of(const nlohmann::json& job) {
  return {.number = static_cast<std::uint64_t>(number_of(job, "number")),
          .task = static_cast<std::int32_t>(number_of(job, "task", -1))};
}

std::string first_node(const nlohmann::json& job) {
  const auto where = text_of(job, "where");
  const auto bracket = where.find('[');
  if (bracket == std::string::npos) return text_of(job, "host");
  return where.substr(0, bracket) + "-" + where.substr(bracket + 1, where.find_first_of(",-]", bracket) - bracket - 1);
}

std::string slurm_job_id(const nlohmann::json& job) {
  return std::to_string(slurm_number(id_of(job)));
}

std::string slurm_array_job_id(const nlohmann::json& job) {
  return text_of(job, "number");
}

std::string slurm_shown_id(const nlohmann::json& job) {
  const auto number = text_of(job, "number");
  const auto task = text_of(job, "task");
  if (!task.empty()) return number + "_" + task;
  const auto waiting = text_of(job, "array_waiting");
  return waiting.empty() ? number : number + "_[" + waiting + "]";
}

std::string expand_file_name(const std::string& pattern, const nlohmann::json& job) {
  return staging::expand_stream_path(pattern,
                                     {id_of(job), text_of(job, "name"), text_of(job, "user"), first_node(job)});
}

}  // namespace hansa::client
