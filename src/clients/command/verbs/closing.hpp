// What drain, ban and leave do about guests: say what still runs, or end it with --cancel-guests.
//
// An empty `origin` means the guests of all sites.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

// `later_or_never`: the verb's option with which it closes nothing now, if it has one.
Status check_guest_options(const Args& args, const char* later_or_never = "");

// Before the connection closes. With --cancel-guests it cancels them, and waits until their users can read why.
Status before_closing(Daemon& daemon, const Args& args, const std::string& origin);

// Once no new guest can come. Cancels what is here with --cancel-guests, and otherwise names it and gives `advice`.
Outcome after_closing(Daemon& daemon, const Args& args, const std::string& origin, const std::string& advice);

// For --json: cancels the guests with --cancel-guests, prints nothing, and returns their ids.
Result<nlohmann::json> cancel_guests_if_asked(Daemon& daemon, const Args& args);
// Adds the site's state and the ids of its guests, cancelled or not, to `answer`, and prints that.
Outcome print_site_state(Daemon& daemon, const nlohmann::json& cancelled, nlohmann::json answer);

// The daemon itself cancels the guests for --cancel-guests, so that a refused leave has changed nothing.
Status leave_federation(Daemon& daemon, const Args& args);

// How to end the guests. `command` is what the operator repeats with the option.
std::string advice_while_connected(const std::string& command);
std::string advice_after_ban(const std::string& site);
std::string advice_after_leave();

}  // namespace hansa::client
