// Times of files in the API: ISO 8601 in UTC, with the nanoseconds that make and others compare.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace hansa::gateway {

// "2026-03-01T08:30:00.123456789Z"
std::string format_file_time(std::int64_t ns_since_1970);

// With no fraction, or one of up to nine digits. Nothing for other text, and for what 64 bits can't hold.
std::optional<std::int64_t> parse_file_time(const std::string& text);

}  // namespace hansa::gateway
