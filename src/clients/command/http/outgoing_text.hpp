// Text on its way to the daemon is UTF-8, since JSON has no other. A script alone may be any bytes.
//
// Daemon::ask sends everything through here, so verbs need no check of their own. An error names the option, argument
// or variable that the text came from: it is found by its bytes.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

// `command_line` may be null.
Result<std::string> write_json(const nlohmann::ordered_json& json, const Args* command_line);

// What a request holds beside JSON; a target is percent-encoded as escape() does it.
Status check_text(const std::string& text, const Args* command_line);
Status check_target(const std::string& target, const Args* command_line);

}  // namespace hansa::client
