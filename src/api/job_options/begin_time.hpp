// The moment that --begin names, in sbatch's words: "now+2hours", "16:00", "tomorrow", "2026-12-24T18:00".
#pragma once

#include <ctime>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

// In the user's time zone. A time without a date is the next one, and so is a date without a year.
Result<std::time_t> parse_begin_time(std::string_view text, std::time_t now);

}  // namespace hansa::client
