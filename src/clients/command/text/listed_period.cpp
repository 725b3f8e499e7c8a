#include "src/clients/command/text/listed_period.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <ctime>

#include "hansa/types/time.hpp"
#include "src/base/text/split.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

// The end of the year 9999, which is the latest time that the API takes.
constexpr std::int64_t latest_listed_ms = 253'402'300'799'000;

// A day or a month beyond its range is carried over, so that 32 January is 1 February.
std::int64_t local_midnight_ms(int year, int month, int day) {
  std::tm fields{};
  fields.tm_year = year - 1900;
  fields.tm_mon = month - 1;
  fields.tm_mday = day;
  fields.tm_isdst = -1;
  return static_cast<std::int64_t>(std::mktime(&fields)) * 1000;
}

// Parses "2026-12" or "2026-12-05". A day's end is not its start plus 24 hours, because of daylight saving time.
std::optional<NamedTime> read_month_or_day(const std::string& text) {
  if (text.find_first_not_of("0123456789-") != std::string::npos) return std::nullopt;
  int year = 0, month = 0, day = 1, length = 0;
  const int fields = std::sscanf(text.c_str(), "%4d-%2d%n-%2d%n", &year, &month, &length, &day, &length);
  if (fields < 2 || static_cast<std::size_t>(length) != text.size() || year < 1970 || month < 1 || day < 1)
    return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok()) return std::nullopt;
  return NamedTime{local_midnight_ms(year, month, day),
                   fields == 2 ? local_midnight_ms(year, month + 1, 1) : local_midnight_ms(year, month, day + 1)};
}

std::string local_text_of_ms(std::int64_t unix_ms) {
  return show_time(static_cast<double>(unix_ms) / 1000);
}

std::string local_day_of(std::int64_t unix_ms) {
  return local_text_of_ms(unix_ms).substr(0, 10);
}

// Like parse_moment(), but also accepts a fraction of a second, which the API's times have.
std::optional<std::int64_t> read_moment_ms(std::string text) {
  double fraction = 0;
  if (const auto point = text.find('.'); point != std::string::npos && text.find(':') < point) {
    const auto length = text.find_first_not_of("0123456789", point + 1) - point;
    fraction = std::strtod(text.substr(point, length).c_str(), nullptr);
    text.erase(point, length);
  }
  const auto moment = parse_moment(text, 0);
  if (!moment) return std::nullopt;
  return *moment * 1000 + std::lround(fraction * 1000);
}

// An age needs its unit, because Slurm's durations would read "2026" as minutes.
std::optional<std::int64_t> read_instant_ms(const std::string& text, std::int64_t now_ms) {
  if (text == "now") return now_ms;
  if (text.empty() || std::isdigit(static_cast<unsigned char>(text.front())) == 0) return std::nullopt;
  if (const auto colon = text.find(':'); colon != std::string::npos)
    return read_moment_ms(colon <= 2 ? local_day_of(now_ms) + " " + text : text);
  const auto age_s = std::isalpha(static_cast<unsigned char>(text.back())) != 0 ? parse_duration_s(text) : std::nullopt;
  if (!age_s) return std::nullopt;
  return now_ms - 1000 * static_cast<std::int64_t>(std::min(*age_s, static_cast<std::uint64_t>(now_ms / 1000)));
}

std::optional<std::int64_t> api_time_ms(const std::string& utc) {
  const auto unix_s = parse_utc(utc);
  if (!unix_s) return std::nullopt;
  return std::llround(*unix_s * 1000);
}

}  // namespace

Result<NamedTime> parse_named_time(std::string_view text, std::int64_t now_ms) {
  std::string word(trimmed(text));
  std::ranges::replace(word, '/', '-');
  if (word == "today" || word == "yesterday") {
    const auto today = read_month_or_day(local_day_of(now_ms)).value_or(NamedTime{});
    word = local_day_of(word == "today" ? now_ms : today.from_ms - 1000);
  }
  if (const auto span = read_month_or_day(word)) return *span;
  if (const auto instant = read_instant_ms(word, now_ms)) return NamedTime{*instant, *instant};
  return usage_error(
      tr("'{}' is not a time: write a month such as 2026-12, a day such as 2026-12-05, '2026-12-05 18:00', today, "
         "yesterday, or an age such as 30d or 12h",
         text));
}

bool ListedPeriod::holds(const std::string& utc) const {
  const auto at = api_time_ms(utc);
  return !at || (*at >= from_ms && (until_ms == 0 || *at < until_ms));
}

bool ListedPeriod::overlaps(const std::string& from_utc, const std::string& until_utc) const {
  const auto begin = api_time_ms(from_utc), end = api_time_ms(until_utc);
  return (!end || *end > from_ms) && (!begin || until_ms == 0 || *begin < until_ms);
}

std::string ListedPeriod::first_month() const {
  return std::max<std::string>(local_day_of(from_ms).substr(0, 7), "1970-01");
}

std::string ListedPeriod::last_month() const {
  return until_ms == 0 ? "9999-12" : local_day_of(until_ms - 1).substr(0, 7);
}

bool ListedPeriod::touches_months(const std::string& first, const std::string& last) const {
  return last >= first_month() && first <= last_month();
}

std::string ListedPeriod::query() const {
  return (from_ms == 0 ? "" : "&from_ms=" + std::to_string(from_ms)) +
         (until_ms == 0 ? "" : "&until_ms=" + std::to_string(until_ms));
}

Result<ListedPeriod> period_of(const Args& args, std::int64_t now_ms) {
  ListedPeriod period;
  for (const std::string option : {"since", "until"}) {
    const auto text = args.last(option);
    if (!text) continue;
    const auto named = parse_named_time(*text, now_ms);
    if (!named) return usage_error("--" + option + ": " + named.error().text);
    if (option == "since") period.from_ms = std::clamp<std::int64_t>(named->from_ms, 0, latest_listed_ms);
    if (option == "until") period.until_ms = std::clamp<std::int64_t>(named->until_ms, 1, latest_listed_ms);
  }
  if (period.until_ms != 0 && period.until_ms <= period.from_ms)
    return usage_error(tr("the period is empty: --since must lie before --until"));
  return period;
}

Result<ListedPeriod> period_of(const Args& args) {
  return period_of(args, std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1));
}

}  // namespace hansa::client
