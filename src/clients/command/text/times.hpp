// The API's times, read and shown.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

// Seconds since 1970 of "2026-03-01T08:34:56.125Z".
std::optional<double> parse_utc(const std::string& text);
// In the user's own time zone: "2026-03-01 16:34:56"; `otherwise` when there is none.
std::string show_time(const std::string& utc, const std::string& otherwise = "-");
std::string show_time(double unix_s);
// For a time that another person will act on: "2026-03-01 16:34 +0800".
std::string show_moment(double unix_s);
// Seconds since 1970 of a time to come, as people write it: "2026-12-20 03:00" or "2026-12-20T03:00" in the user's own
// time zone, with "Z" or "+08:00" behind it in that one; "03:00" the next time; "+2h" from now.
Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_s);

}  // namespace hansa::client
