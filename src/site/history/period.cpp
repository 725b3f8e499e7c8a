#include "src/site/history/period.hpp"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <sstream>

#include "hansa/types/utf8.hpp"
#include "messages/history.hpp"

namespace hansa::history {
namespace {

struct Span {
  std::int64_t from_s = 0, until_s = 0;
};

std::optional<Span> read_date(std::string text, std::int64_t utc_offset_minutes) {
  using namespace std::chrono;
  if (text.size() > 10 || text.find_first_not_of("0123456789-/") != std::string::npos) return std::nullopt;
  std::ranges::replace_if(
      text, [](char c) { return c == '-' || c == '/'; }, ' ');
  std::istringstream words(text);
  int y = 0;
  unsigned m = 0, d = 1;
  words >> y >> m;
  const bool is_month = words.eof();
  if (!is_month) words >> d;
  const year_month_day date{year(y), month(m), day(d)};
  if (words.fail() || !words.eof() || y < 1970 || y > 9999 || m > 12 || d > 31 || !date.ok()) return std::nullopt;
  const auto midnight = [&](sys_days at) { return at.time_since_epoch().count() * day_s - utc_offset_minutes * 60; };
  return Span{midnight(date), midnight(is_month ? sys_days(date + months(1)) : sys_days(date) + days(1))};
}

// Reads a time such as "2026-12-05T10:00:00Z".
std::optional<Span> read_utc_moment(const std::string& text) {
  unsigned hour = 0, minute = 0, second = 0;
  int length = 0;
  const auto date = text.size() == 20 ? read_date(text.substr(0, 10), 0) : std::nullopt;
  if (!date || std::sscanf(text.c_str() + 10, "T%2u:%2u:%2uZ%n", &hour, &minute, &second, &length) != 3 ||
      length != 10 || hour > 23 || minute > 59 || second > 59)
    return std::nullopt;
  const auto at_s = std::max(day_s, date->from_s + hour * hour_s + std::int64_t{minute} * 60 + second);
  return Span{at_s, at_s};
}

// An age must end in a unit, as "30d" does. Otherwise "2026" would be read as a Slurm duration of 2026 minutes.
Result<Span> read_end(std::string_view name, std::string_view text, std::int64_t now_s,
                      std::int64_t utc_offset_minutes) {
  if (const auto date = read_date(std::string(text), utc_offset_minutes)) return *date;
  if (const auto moment = read_utc_moment(std::string(text))) return *moment;
  const auto age = std::isalpha(static_cast<unsigned char>(text.back())) != 0 ? parse_duration_s(text) : std::nullopt;
  if (!age) return usage_error(in_field(name, {ReasonCode::period_end_invalid, {{"text", cut_to_bytes(text, 40)}}}));
  const auto at_s = std::max(day_s, now_s - static_cast<std::int64_t>(*age));
  return Span{at_s, at_s};
}

std::int64_t step_for(Span span, std::int64_t now_s) {
  constexpr std::int64_t steps_max = 1'100;
  for (const auto& [step_s, kept_days] : resolutions) {
    if (now_s - span.from_s <= kept_days * day_s && span.until_s - span.from_s <= steps_max * step_s) return step_s;
  }
  return day_s;
}

// The month that begins exactly at this time, if one does.
std::optional<std::chrono::year_month> month_beginning(std::int64_t at_s, std::int64_t utc_offset_minutes) {
  using namespace std::chrono;
  const auto local_s = at_s + utc_offset_minutes * 60;
  const year_month_day date{sys_days(days(local_s / day_s))};
  return local_s % day_s == 0 && date.day() == day(1) ? std::optional(date.year() / date.month()) : std::nullopt;
}

std::int64_t seconds_between(std::chrono::year_month first, std::chrono::year_month end) {
  return (std::chrono::sys_days(end / 1) - std::chrono::sys_days(first / 1)).count() * day_s;
}

Span span_to_compare(const Period& period) {
  constexpr std::chrono::months one_month(1);
  const auto length_s = period.until_s - period.from_s;
  const auto first = month_beginning(period.from_s, period.utc_offset_minutes);
  const auto end = month_beginning(period.until_s, period.utc_offset_minutes);
  if (first && end) return {period.from_s - seconds_between(*first - (*end - *first), *first), period.from_s};
  if (first && period.ends_now && length_s < seconds_between(*first, *first + one_month)) {
    const auto from_s = period.from_s - seconds_between(*first - one_month, *first);
    return {from_s, std::min(from_s + length_s, period.from_s)};
  }
  return {period.from_s - length_s, period.from_s};
}

}  // namespace

Result<Period> read_period(std::string_view since, std::string_view until, WallTime now,
                           std::int32_t utc_offset_minutes) {
  const auto now_s = now.unix_ms / 1'000 + 1;
  const auto last =
      until.empty() ? Result<Span>(Span{now_s, now_s}) : read_end("until", until, now_s, utc_offset_minutes);
  if (!last) return last.error();
  const auto end_s = std::min(last->until_s, now_s);
  const auto first =
      since.empty() ? Result<Span>(Span{end_s - 30 * day_s}) : read_end("since", since, now_s, utc_offset_minutes);
  if (!first) return first.error();
  if (first->from_s >= end_s) return usage_error(ReasonCode::period_empty);
  const auto step_s = step_for({first->from_s, end_s}, now_s);
  const auto until_s = std::min(now_s, step_start(end_s + step_s - 1, step_s, utc_offset_minutes));
  return Period{.from_s = step_start(first->from_s, step_s, utc_offset_minutes),
                .until_s = until_s,
                .step_s = step_s,
                .utc_offset_minutes = utc_offset_minutes,
                .ends_now = until_s == now_s};
}

Period period_before(const Period& period, WallTime now) {
  const auto span = span_to_compare(period);
  const auto length_s = span.until_s - span.from_s;
  const auto step_s = std::max(period.step_s, step_for(span, now.unix_ms / 1'000));
  const auto rounded_end_s = std::max(span.until_s + step_s / 2, span.from_s + step_s);
  const auto until_s = step_start(std::min(rounded_end_s, period.from_s), step_s, period.utc_offset_minutes);
  return {.from_s = until_s - std::max<std::int64_t>(1, (length_s + step_s / 2) / step_s) * step_s,
          .until_s = until_s,
          .step_s = step_s,
          .utc_offset_minutes = period.utc_offset_minutes};
}

}  // namespace hansa::history
