// The moment that --begin names, in sbatch's words: "now+2hours", "16:00", "tomorrow", "2026-12-24T18:00".
#pragma once

#include <ctime>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

// Reads `text` in the user's time zone. A time without a date, or a date without a year, means its next occurrence.
Result<std::time_t> parse_begin_time(std::string_view text, std::time_t now);

}  // namespace hansa::client
