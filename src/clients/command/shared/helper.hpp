// The programs beside this one that do what needs libraries which a command that must start fast does without: reading
// TOML, keys and signatures; TLS.
#pragma once

#include <string>
#include <vector>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// Becomes the program of this name, with these words; returns only when it can't.
Outcome run_helper(const std::vector<std::string>& words, const char* name = "hansa-init");
// Becomes hansa-init, which then reports in JSON if `args` has --json.
Outcome run_reporting_helper(const Args& args, std::vector<std::string> words);

}  // namespace hansa::client
