// Finds the organisation or the member that a person names by id or by name.
#pragma once

#include <nlohmann/json.hpp>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// An empty `id_or_name` means the caller's own organisation.
Result<nlohmann::json> chosen_organisation(Daemon& daemon, const std::string& id_or_name);
Result<nlohmann::json> chosen_member(Daemon& daemon, const std::string& organisation_id, const std::string& id_or_name);

}  // namespace hansa::client
