// An action is the second word of a command, such as "list" in hansa bill list. A verb's usage names its actions.
#pragma once

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// One of the alternatives in a verb's usage.
struct UsageForm {
  std::string text;    // "show BILL"; brackets around the action mark the default, as in "[list]"
  std::string action;  // "show"; empty if the form begins with an option or a value
};

std::vector<UsageForm> forms_of(const Verb& verb);
// The first of `words` if it is an action of the verb, and otherwise an empty text.
std::string action_in(const Verb& verb, std::span<const std::string> words);
// Whether -h means --noheader instead of --help. Alone, -h means --noheader only for a command that just prints a
// table. With other arguments it always does, as scripts read the row that "hansa bill close SITE -h" prints.
bool h_means_noheader(const Verb& verb, const Args& args);

}  // namespace hansa::client
