// Which organisation or member a person means by an id or a name.
#pragma once

#include <nlohmann/json.hpp>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Without a word: the caller's own.
Result<nlohmann::json> chosen_organisation(Daemon& daemon, const std::string& id_or_name);
Result<nlohmann::json> chosen_member(Daemon& daemon, const std::string& organisation_id, const std::string& id_or_name);

}  // namespace hansa::client
