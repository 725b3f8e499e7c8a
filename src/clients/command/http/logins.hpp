// What `hansa login` has stored: a line for each site, with its address and the token that goes only there.
//
// The file is $XDG_CONFIG_HOME/hansa/logins, or ~/.config/hansa/logins. Its first line is the default site.
#pragma once

#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

using Logins = std::vector<DaemonAddress>;

std::string logins_path();

// Whether the text can be a token: it must fit into an HTTP header and into a line of the logins file.
bool is_token_text(std::string_view text);

// Refuses a file that is open to others, and ignores one of another user.
Result<Logins> read_logins();
Status write_logins(const Logins& logins);

// Chooses the daemon by HANSA_SOCKET, HANSA_URL and HANSA_TOKEN. The stored logins supply what those leave open.
Result<DaemonAddress> chosen_daemon();

}  // namespace hansa::client
