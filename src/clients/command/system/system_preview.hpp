// What `hansa system publish` shows before it asks.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace hansa::client {

// `preview` comes from read_this_node(), with the policy's patterns as "sites" and "regions".
std::string preview_text(const nlohmann::json& preview);

}  // namespace hansa::client
