#include "src/clients/command/jobs/missed_files.hpp"

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

// An older daemon refuses the field, and its jobs have missed nothing.
std::set<std::string> files_missed_by(Daemon& daemon, const nlohmann::json& job) {
  constexpr std::size_t paths_max = 200;
  std::set<std::string> paths;
  const auto add_those_of = [&](const nlohmann::json& one) {
    for (const auto& path : list_of(one, "missed_files")) {
      if (path.is_string() && paths.size() < paths_max) paths.insert(path.get<std::string>());
    }
  };
  add_those_of(job);
  if (object_of(job, "array_counts").empty()) return paths;
  if (const auto tasks = tasks_of(daemon, job, "missed_files")) {
    for (const auto& each : *tasks) add_those_of(each.second);
  }
  return paths;
}

std::string command_to_send_missed(const nlohmann::json& job) {
  return "hansa prepare --missed " + text_of(job, "id");
}

std::string advice_of_standing_consent() {
  return tr("to let your jobs leave with your personal settings, agree once for all projects: {}",
            "hansa prepare --all-projects");
}

}  // namespace hansa::client
