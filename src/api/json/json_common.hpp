// How the API writes what all its views share: times as ISO 8601 in UTC, durations as seconds, sizes as bytes.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "hansa/types/crypto.hpp"
#include "hansa/types/maintenance.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa::gateway {

// Compact; bytes that are no UTF-8 become U+FFFD, as JSON has no word for them.
std::string to_text(const nlohmann::ordered_json& value);

// An empty object. An ordered object that outgrows its room copies all its fields.
nlohmann::ordered_json object_with_room(std::size_t fields);

// "2026-03-01T08:30:00.125Z", or null when the time is unknown.
nlohmann::ordered_json time_json(WallTime time);

// The values of a reason by their names; further reasons in it as [{"code", "values"}].
nlohmann::ordered_json reason_values_json(const Reason& reason);

// Null when none is planned.
nlohmann::ordered_json maintenance_json(const Maintenance& maintenance);

}  // namespace hansa::gateway
