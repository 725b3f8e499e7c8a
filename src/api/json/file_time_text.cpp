#include "src/api/json/file_time_text.hpp"

#include <chrono>
#include <cstdio>

namespace hansa::gateway {
namespace {

constexpr std::int64_t ns_per_s = 1'000'000'000;

// `text` is what stands between the seconds and the Z: ".5" gives 500,000,000.
std::optional<std::int64_t> fraction_ns(const std::string& text) {
  if (text.empty()) return 0;
  if (text.front() != '.' || text.size() < 2 || text.size() > 10) return std::nullopt;
  if (text.find_first_not_of("0123456789", 1) != std::string::npos) return std::nullopt;
  auto digits = text.substr(1);
  digits.resize(9, '0');
  return std::stoll(digits);
}

}  // namespace

std::string format_file_time(std::int64_t ns_since_1970) {
  const auto whole = std::chrono::floor<std::chrono::seconds>(std::chrono::nanoseconds(ns_since_1970));
  const auto day = std::chrono::floor<std::chrono::days>(std::chrono::sys_seconds(whole));
  const std::chrono::year_month_day date(day);
  const auto second = static_cast<int>((std::chrono::sys_seconds(whole) - day).count());
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%09dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), second / 3600, second / 60 % 60,
                second % 60, static_cast<int>((std::chrono::nanoseconds(ns_since_1970) - whole).count()));
  return text;
}

std::optional<std::int64_t> parse_file_time(const std::string& text) {
  int year = 0, length = 0;
  unsigned month = 0, day = 0, hour = 0, minute = 0, second = 0;
  const int read =
      std::sscanf(text.c_str(), "%4d-%2u-%2uT%2u:%2u:%2u%n", &year, &month, &day, &hour, &minute, &second, &length);
  if (read != 6 || !text.ends_with('Z') || length + 1 > static_cast<int>(text.size())) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  const auto part =
      fraction_ns(text.substr(static_cast<std::size_t>(length), text.size() - 1 - static_cast<std::size_t>(length)));
  if (!date.ok() || hour > 23 || minute > 59 || second > 60 || !part) return std::nullopt;
  const auto of_day = std::int64_t{hour} * 3600 + std::int64_t{minute} * 60 + second;
  const auto whole = std::chrono::sys_days(date).time_since_epoch().count() * std::int64_t{86'400} + of_day;
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(whole, ns_per_s, &ns) || __builtin_add_overflow(ns, *part, &ns)) return std::nullopt;
  return ns;
}

}  // namespace hansa::gateway
