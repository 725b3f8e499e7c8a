// What drain, ban and leave do about guests: say what still runs, or end it with --cancel-guests.
//
// An empty `origin` means the guests of all sites.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

// Refuses --reason without --cancel-guests, and --cancel-guests with the option `later_or_never`, such as "lift".
Status check_guest_options(const Args& args, const char* later_or_never = "");

// Call this before disconnecting. With --cancel-guests it cancels the guests, and waits until their origins know.
Status before_closing(Daemon& daemon, const Args& args, const std::string& origin);

// Call this once no new guest can come. Cancels the guests with --cancel-guests, or else lists them with `advice`.
Outcome after_closing(Daemon& daemon, const Args& args, const std::string& origin, const std::string& advice);

// For --json: cancels the guests with --cancel-guests, prints nothing, and returns their ids.
Result<nlohmann::json> cancel_guests_if_asked(Daemon& daemon, const Args& args);
// Adds the site's state and the ids of its guests, cancelled or not, to `answer`, and prints that.
Outcome print_site_state(Daemon& daemon, const nlohmann::json& cancelled, nlohmann::json answer);

// Leaves the federation. The daemon itself does --cancel-guests, so that no guest is cancelled if leaving is refused.
Status leave_federation(Daemon& daemon, const Args& args);

// These tell the operator how to end the guests. `command` is the one to repeat with --cancel-guests.
std::string advice_while_connected(const std::string& command);
std::string advice_after_ban(const std::string& site);
std::string advice_after_leave();

}  // namespace hansa::client
