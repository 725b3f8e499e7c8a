// An action is the second word of a command, such as "list" in hansa bill list. A verb's usage names its actions.
#pragma once

#include "src/client/command/verb.hpp"

namespace hansa::client {

// One of the alternatives in a verb's usage.
struct UsageForm {
  std::string text;    // "show BILL"; brackets around the action mark the default, as in "[list]"
  std::string action;  // "show"; empty if the form begins with an option or a value
};

std::vector<UsageForm> forms_of(const Verb& verb);
// The first of `words` if it is an action of the verb, and otherwise an empty text.
std::string action_in(const Verb& verb, std::span<const std::string> words);
// Whether this command only prints a table, so that -h means --noheader. Everywhere else -h asks for help.
bool is_listing(const Verb& verb, const Args& args);

}  // namespace hansa::client
