// Times of files in the API: ISO 8601 in UTC, with the nanoseconds that make and others compare.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace hansa::gateway {

// Returns a text such as "2026-03-01T08:30:00.123456789Z".
std::string format_file_time(std::int64_t ns_since_1970);

// Accepts up to nine decimals. Returns nothing for malformed text, or for a time beyond 64 bits of nanoseconds.
std::optional<std::int64_t> parse_file_time(const std::string& text);

}  // namespace hansa::gateway
