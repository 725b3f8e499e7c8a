// What `hansa login` has stored: a line for each site, with its address and the token that goes only there.
//
// The file is $XDG_CONFIG_HOME/hansa/logins, or ~/.config/hansa/logins. Its first line is the default site.
#pragma once

#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

using Logins = std::vector<DaemonAddress>;

std::string logins_path();

// Whether a header and this file can hold it.
bool is_token_text(std::string_view text);

// Refuses a file that is open to others, and ignores one of another user.
Result<Logins> read_logins();
Status write_logins(const Logins& logins);

// Where this command goes: as its environment says, with the stored logins for what that leaves open.
Result<DaemonAddress> chosen_daemon();

}  // namespace hansa::client
