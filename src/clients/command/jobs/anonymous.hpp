// Jobs and sites for `hansa simulate`, without the names of people, companies, jobs and data.
//
// Only the fields that a replay reads are copied, so a new field of the API can't give a name away.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

namespace hansa::client {

// The scheduler learns run times by user and by job name, so equal names get equal pseudonyms within one export.
class JobAnonymiser {
 public:
  nlohmann::json operator()(const nlohmann::json& job);

 private:
  std::map<std::string, std::size_t> users_, kinds_;
};

// Takes the answer of GET /v1/sites. Sites and pools keep their names, because jobs refer to them.
nlohmann::json anonymous_sites(const nlohmann::json& answer);

}  // namespace hansa::client
