// Variables that may hold a key or a password. docs/users/credentials.md lists the patterns.
#pragma once

#include <string_view>

#include "hansa/types/api.hpp"
#include "hansa/types/withholding.hpp"

namespace hansa::gateway {

bool is_secret_variable(std::string_view name);

// The names of the variables that a site withholds at this level, unless --export names them; in order.
std::vector<std::string> unnamed_secrets(const JobPayload& payload, Withholding level);

// Those of these sorted names that the job's scripts or arguments mention, with commas as in --export. May be empty.
std::string secrets_named_by(const JobPayload& payload, const std::vector<std::string>& names);

// The advice in each message about withheld variables.
std::string how_to_send_secrets(const std::string& names);

// The site notes the names of those that it withholds in the job's JobHome, and keeps a script at home that names one.
// For those that it sends, it leaves a remark.
void settle_secrets(Withholding level, const JobPayload& payload, JobRequest& request, ScriptNeeds& needs);

}  // namespace hansa::gateway
