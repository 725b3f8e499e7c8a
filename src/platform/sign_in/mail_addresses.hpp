#pragma once

#include <set>
#include <string>

namespace hansa::platform {

class PlatformStore;

// Returns the address trimmed, in lower case and without full-width letters. Returns "" unless the text is exactly one
// address that no mailer could take for an option, a file or a command.
std::string mail_address(const std::string& typed);

// The member's address. If there is none: the administrators' addresses, and the first in the organisation's contact.
std::set<std::string> addresses_of(PlatformStore& store, const std::string& organisation,
                                   const std::string& member = {});

}  // namespace hansa::platform
