// Checks that text for the daemon is UTF-8, as JSON requires. Only a job's script may hold any bytes.
//
// Daemon::ask sends everything through here, so verbs need no check of their own. An error names the option, argument
// or variable that the text came from, which is found by searching for the same bytes.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

// `command_line` only serves to name the source of a bad text, and may be null.
Result<std::string> write_json(const nlohmann::ordered_json& json, const Args* command_line);

// These check the parts of a request that are not JSON. `target` is percent-encoded, as by escape().
Status check_text(const std::string& text, const Args* command_line);
Status check_target(const std::string& target, const Args* command_line);

}  // namespace hansa::client
