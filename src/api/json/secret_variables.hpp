// Variables that may hold a key or a password. docs/users/credentials.md lists the patterns.
#pragma once

#include <string_view>

#include "hansa/types/api.hpp"
#include "hansa/types/withholding.hpp"

namespace hansa::gateway {

bool is_secret_variable(std::string_view name);

// The sorted names of the job's variables that count as secret at `level` and that --export does not name.
std::vector<std::string> unnamed_secrets(const JobPayload& payload, Withholding level);

// Which of the sorted `names` the job's scripts or arguments mention, joined by commas as in --export. May be empty.
std::string secrets_named_by(const JobPayload& payload, const std::vector<std::string>& names);

std::string how_to_send_secrets(const std::string& names);

// Records the names of the withheld variables in the job's JobHome, and keeps a job at home whose script names one.
// For secrets that `level` allows to be sent, it adds a warning to the job.
void settle_secrets(Withholding level, const JobPayload& payload, JobRequest& request, ScriptNeeds& needs);

}  // namespace hansa::gateway
