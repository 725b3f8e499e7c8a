#pragma once

#include <string>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

inline constexpr Option yes_option{"yes", 0, "", N_("at a terminal, do not ask before an act that can't be undone")};

// A person can be asked if standard input is a terminal, and standard error or standard output is one too. Standard
// input alone is not enough: a program that reads both outputs would hide the question, and then wait for ever.
bool is_at_terminal();

// Reads one line from standard input. Only "y" and "yes" agree, in any case and also in Chinese.
bool reads_yes();

// Says what will happen, and asks whether to go on. Call it only at a terminal.
bool agrees_to(const std::string& consequences);

}  // namespace hansa::client
