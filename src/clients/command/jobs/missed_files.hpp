// The files that a job looked for in vain at another site although they exist at home, and the advice about them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// For an array, those of its tasks. A host has chosen these paths, so show them only with staging::in_quotes().
std::set<std::string> files_missed_by(Daemon& daemon, const nlohmann::json& job);

std::string command_to_send_missed(const nlohmann::json& job);
std::string advice_of_standing_consent();

}  // namespace hansa::client
