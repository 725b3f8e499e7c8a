#include "src/clients/command/billing/chosen_organisation.hpp"

#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

// Finds a record by id or by name. Ids are tried first, since anybody could choose another's id as their own name.
static Result<nlohmann::json> record_called(const nlohmann::json& records, const std::string& word,
                                            const char* lister) {
  std::vector<nlohmann::json> named;
  for (const auto& each : records) {
    if (text_of(each, "id") == word || text_of(each, "user") == word) return each;
    if (text_of(each, "name") == word) named.push_back(each);
  }
  if (named.size() == 1) return named.front();
  if (named.empty()) return not_found(tr("'{}' is not known: see hansa org {}", word, lister));
  return usage_error(tr("several are called '{}': give the id that hansa org {} shows", word, lister));
}

Result<nlohmann::json> chosen_organisation(Daemon& daemon, const std::string& id_or_name) {
  const auto answer = read_json(daemon, id_or_name.empty() ? "/v1/me" : "/v1/organisations");
  if (!answer) return answer.error();
  if (!id_or_name.empty()) return record_called(list_of(*answer, "organisations"), id_or_name, "list");
  if (auto own = object_of(*answer, "organisation"); !own.empty()) return own;
  if (answer->contains("person"))
    return refusal(tr("you have no organisation: see hansa org --help for how to register one"));
  return usage_error(tr("--org is missing: name one of the organisations that hansa org list shows"));
}

Result<nlohmann::json> chosen_member(Daemon& daemon, const std::string& organisation_id,
                                     const std::string& id_or_name) {
  const auto answer = read_json(daemon, "/v1/organisations/" + escape(organisation_id) + "/members");
  return answer ? record_called(list_of(*answer, "members"), id_or_name, "members") : answer.error();
}

}  // namespace hansa::client
