// The jobs of other sites that wait or run at this one, for the verbs that close the site to them: drain, ban, leave.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>

#include "hansa/types/job_selector.hpp"
#include "hansa/types/result.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The sites that have this flag in the daemon's answer to `target`. None if the daemon does not answer.
std::set<std::string> sites_with(Daemon& daemon, const char* target, const char* flag);

// The guests of `origin` that meet `selector`. An empty `origin` means all sites.
Result<nlohmann::json> list_guests(Daemon& daemon, const std::string& origin, JobSelector selector = {});

// Selects the guests that wait or run.
JobSelector guests_still_here();

// Cancels all guests that are still here of the origins of `guests`.
Status cancel_guests(Daemon& daemon, const nlohmann::json& guests, const std::string& reason);

// Waits up to a minute until the guests have ended and connected origins have their results. False if any has not.
bool wait_until_reported(Daemon& daemon, const nlohmann::json& guests);

// Waits until `origin` has all charges of this site, while it is connected or may still connect. False if it lacks any.
bool wait_until_charged(Daemon& daemon, const std::string& origin);

std::set<std::string> origins_of(const nlohmann::json& guests);

// Warns of each origin that is banned or disconnected, and so can't learn of a cancellation. True if it has warned.
bool warn_of_absent(Daemon& daemon, const std::set<std::string>& origins);

// A table of the first ten guests.
std::string guests_text(const nlohmann::json& guests);

}  // namespace hansa::client
