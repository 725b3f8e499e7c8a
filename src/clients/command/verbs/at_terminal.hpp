// What the verbs do only for a person at a terminal, and not for a script: they ask before an act that can't be undone,
// and a noun alone, as in `hansa token`, prints a list.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// Whether some form of this command asks. `action` is empty for a verb without actions.
bool may_ask(std::string_view verb, std::string_view action);

// Describes what the command will do that can't be undone. It is empty if there is nothing to ask.
std::string consequences_of(const Verb& verb, Daemon& daemon, const Args& args);

// The verb and action that list the things of a noun, such as "token list". It is empty if the verb needs none.
std::vector<std::string> listing_for(std::string_view noun);

}  // namespace hansa::client
