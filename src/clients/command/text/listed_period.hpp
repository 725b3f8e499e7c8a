// --since and --until of the listings over time. All of them read their times here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

inline constexpr Option since_option{
    "since", 0, "WHEN", N_("list only from this time on: 2026-12, 2026-12-05, '2026-12-05 18:00', today or 30d")};
inline constexpr Option until_option{"until", 0, "WHEN", N_("list only up to this time; a month or a day is included")};

// What a person means by a time, in milliseconds since 1970. A month or a day has a length, and a moment has none.
struct NamedTime {
  std::int64_t from_ms = 0;
  std::int64_t until_ms = 0;
};

// Reads a month, a day, "today", "yesterday", "now", a date with a time, a time of today, or an age such as 30d. Dates
// are in the user's own time zone, unless "Z" or "+08:00" follows their time.
Result<NamedTime> parse_named_time(std::string_view text, std::int64_t now_ms);

struct ListedPeriod {
  std::int64_t from_ms = 0;   // 0: it has no beginning
  std::int64_t until_ms = 0;  // exclusive; 0: it has no end

  bool is_limited() const { return from_ms != 0 || until_ms != 0; }
  // These take the API's times. A row whose time is missing is kept, so that nothing is hidden by mistake.
  bool holds(const std::string& utc) const;
  bool overlaps(const std::string& from_utc, const std::string& until_utc) const;
  // Months are written as in "2026-03". A month counts if any part of it lies in the period.
  std::string first_month() const;
  std::string last_month() const;
  bool touches_months(const std::string& first, const std::string& last) const;
  // The period as a query for the API: "&from_ms=…&until_ms=…". An open end is left out.
  std::string query() const;
};

Result<ListedPeriod> period_of(const Args& args, std::int64_t now_ms);
Result<ListedPeriod> period_of(const Args& args);  // by this machine's clock

inline bool names_period(const Args& args) {
  return args.has("since") || args.has("until");
}

}  // namespace hansa::client
