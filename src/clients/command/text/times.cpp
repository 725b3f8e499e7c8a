#include "src/clients/command/text/times.hpp"

#include <cstdio>
#include <cstdlib>
#include <ctime>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/text/split.hpp"

namespace hansa::client {
namespace {

// Minutes east of UTC of "Z", "UTC", "+08:00", "+0800" and "+08".
std::optional<int> read_zone(std::string zone) {
  if (zone == "Z" || zone == "z" || zone == "UTC") return 0;
  if (zone.size() == 6 && zone[3] == ':') zone.erase(3, 1);
  const bool is_offset = (zone.size() == 3 || zone.size() == 5) && (zone[0] == '+' || zone[0] == '-') &&
                         zone.find_first_not_of("0123456789", 1) == std::string::npos;
  if (!is_offset) return std::nullopt;
  const int hours = std::atoi(zone.substr(1, 2).c_str());
  const int minutes = zone.size() == 5 ? std::atoi(zone.substr(3).c_str()) : 0;
  if (hours > 14 || minutes > 59) return std::nullopt;
  return (zone[0] == '-' ? -1 : 1) * (60 * hours + minutes);
}

// Without a zone in the user's own.
std::optional<std::int64_t> seconds_of(std::tm fields, const std::string& zone) {
  const auto month = fields.tm_mon;
  const auto day = fields.tm_mday;
  const auto offset = zone.empty() ? std::optional(0) : read_zone(zone);
  if (!offset) return std::nullopt;
  fields.tm_isdst = -1;
  const auto at = zone.empty() ? std::mktime(&fields) : timegm(&fields);
  if (fields.tm_mon != month || fields.tm_mday != day) return std::nullopt;  // there is no such day
  return static_cast<std::int64_t>(at) - 60 * *offset;
}

bool is_time_of_day(const std::tm& fields) {
  return fields.tm_hour >= 0 && fields.tm_hour < 24 && fields.tm_min >= 0 && fields.tm_min < 60 && fields.tm_sec >= 0 &&
         fields.tm_sec < 60;
}

// "2026-12-20 03:00:00+08:00"
std::optional<std::int64_t> read_date_and_time(const std::string& text) {
  std::tm fields{};
  int length = 0;
  char mark = 0;
  const int read = std::sscanf(text.c_str(), "%4d-%2d-%2d%c%2d:%2d%n", &fields.tm_year, &fields.tm_mon, &fields.tm_mday,
                               &mark, &fields.tm_hour, &fields.tm_min, &length);
  if (read != 6 || (mark != ' ' && mark != 'T' && mark != 't')) return std::nullopt;
  auto rest = text.substr(static_cast<std::size_t>(length));
  if (rest.starts_with(':')) {
    if (std::sscanf(rest.c_str(), ":%2d%n", &fields.tm_sec, &length) != 1) return std::nullopt;
    rest.erase(0, static_cast<std::size_t>(length));
  }
  rest.erase(0, rest.find_first_not_of(' '));
  fields.tm_year -= 1900;
  fields.tm_mon -= 1;
  return is_time_of_day(fields) ? seconds_of(fields, rest) : std::nullopt;
}

// "03:00": today if that is still to come, else tomorrow.
std::optional<std::int64_t> read_time_of_day(const std::string& text, std::int64_t now_s) {
  int hour = 0;
  int minute = 0;
  int length = 0;
  if (std::sscanf(text.c_str(), "%2d:%2d%n", &hour, &minute, &length) != 2) return std::nullopt;
  const auto now = static_cast<std::time_t>(now_s);
  std::tm fields{};
  localtime_r(&now, &fields);
  fields.tm_hour = hour;
  fields.tm_min = minute;
  fields.tm_sec = 0;
  fields.tm_isdst = -1;
  if (static_cast<std::size_t>(length) != text.size() || !is_time_of_day(fields)) return std::nullopt;
  auto tomorrow = fields;
  ++tomorrow.tm_mday;
  const auto today_s = static_cast<std::int64_t>(std::mktime(&fields));
  return today_s > now_s ? today_s : static_cast<std::int64_t>(std::mktime(&tomorrow));
}

}  // namespace

std::optional<double> parse_utc(const std::string& text) {
  std::tm fields{};
  double second = 0;
  const int read = std::sscanf(text.c_str(), "%4d-%2d-%2dT%2d:%2d:%lfZ", &fields.tm_year, &fields.tm_mon,
                               &fields.tm_mday, &fields.tm_hour, &fields.tm_min, &second);
  if (read != 6) return std::nullopt;
  fields.tm_year -= 1900;
  fields.tm_mon -= 1;
  return static_cast<double>(timegm(&fields)) + second;
}

std::string show_time(const std::string& utc, const std::string& otherwise) {
  const auto seconds = parse_utc(utc);
  if (!seconds) return otherwise;
  return show_time(*seconds);
}

std::string show_time(double unix_s) {
  const auto whole = static_cast<std::time_t>(unix_s);
  std::tm fields{};
  char text[32];
  localtime_r(&whole, &fields);
  std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &fields);
  return text;
}

std::string show_moment(double unix_s) {
  const auto whole = static_cast<std::time_t>(unix_s);
  std::tm fields{};
  char text[40];
  localtime_r(&whole, &fields);
  std::strftime(text, sizeof text, "%Y-%m-%d %H:%M %z", &fields);
  return text;
}

Result<std::int64_t> parse_moment(std::string_view text, std::int64_t now_s) {
  const std::string word(trimmed(text));
  if (word.starts_with('+')) {
    const auto span = parse_time(word.substr(1));
    if (!span) return span.error();
    return now_s + static_cast<std::int64_t>(*span);
  }
  auto moment = read_date_and_time(word);
  if (!moment) moment = read_time_of_day(word, now_s);
  if (moment) return *moment;
  return usage_error(tr("'{}' is not a time: write 2026-12-20 03:00, 03:00 (the next time) or +2h (from now)", text));
}

}  // namespace hansa::client
