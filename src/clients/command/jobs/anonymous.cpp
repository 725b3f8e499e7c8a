#include "src/clients/command/jobs/anonymous.hpp"

#include "hansa/types/utf8.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

nlohmann::json only_fields(const nlohmann::json& object, std::initializer_list<const char*> fields) {
  auto kept = nlohmann::json::object();
  for (const auto* field : fields) {
    if (object.contains(field)) kept[field] = object[field];
  }
  return kept;
}

std::string number_for_name(std::map<std::string, std::size_t>& numbers, const std::string& name) {
  return std::to_string(numbers.try_emplace(name, numbers.size() + 1).first->second);
}

// Returns a pseudonym of letters for a job's name. Digits would not do: the scheduler ignores them (RunTimes::kind_of).
std::string letters_for_job_name(std::map<std::string, std::size_t>& kinds, const std::string& name) {
  auto kind = cut_to_bytes(name, 64);
  std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
  auto letters = number_for_name(kinds, kind);
  for (auto& c : letters) c = static_cast<char>('a' + (c - '0'));
  return letters;
}

}  // namespace

nlohmann::json JobAnonymiser::operator()(const nlohmann::json& job) {
  auto kept = only_fields(job, {"id", "number", "task", "origin", "submitted", "started", "time_limit_s"});
  kept["user"] = "user-" + number_for_name(users_, text_of(job, "user"));
  kept["name"] = "job-" + letters_for_job_name(kinds_, text_of(job, "name"));
  kept["request"] = only_fields(object_of(job, "request"), {"nodes", "accelerators_per_node", "cores_per_node",
                                                            "memory_bytes_per_node", "models"});
  kept["outcome"] = only_fields(object_of(job, "outcome"), {"elapsed_s"});
  return kept;
}

nlohmann::json anonymous_sites(const nlohmann::json& answer) {
  auto sites = nlohmann::json::array();
  for (const auto& site : list_of(answer, "sites")) {
    if (flag_of(site, "is_centre")) continue;  // a replay would take its sums for one site's machines
    sites.push_back(only_fields(site, {"site", "region", "state", "currency"}));
    auto& pools = sites.back()["pools"] = nlohmann::json::array();
    for (const auto& pool : list_of(site, "pools")) {
      pools.push_back(
          only_fields(pool, {"pool", "model", "nodes", "accelerators_per_node", "cores_per_node",
                             "memory_bytes_per_node", "tflops_per_unit", "price_per_unit_hour", "watts_per_unit"}));
    }
  }
  return {{"sites", sites}};
}

}  // namespace hansa::client
