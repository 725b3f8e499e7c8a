#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace hansa::client {

// Formats a window as "2026-12-20 03:00 +0800 until 2026-12-20 06:00 +0800: new switches".
std::string window_text(const nlohmann::json& window);

// What drains a site now, from its status or its row in the list of sites. Empty if the daemon does not tell.
nlohmann::json drain_of(const nlohmann::json& site);

// The lines of hansa status: the present drain, and then each other window.
std::vector<std::string> maintenance_lines(const nlohmann::json& status);

}  // namespace hansa::client
