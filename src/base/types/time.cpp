#include "hansa/types/time.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <vector>

namespace hansa {
namespace {

std::optional<std::uint64_t> whole_count(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// Reads Slurm's [days-]a[:b[:c]] as seconds. What a, b and c mean depends on how many parts there are.
std::optional<std::uint64_t> slurm_time(std::string_view text) {
  std::uint64_t days = 0;
  const auto dash = text.find('-');
  const bool dashed = dash != std::string_view::npos;
  if (dashed) {
    const auto number = whole_count(text.substr(0, dash));
    if (!number || *number > 100'000) return std::nullopt;
    days = *number;
    text = text.substr(dash + 1);
  }
  std::vector<std::uint64_t> parts;
  while (true) {
    const auto colon = text.find(':');
    const auto number = whole_count(text.substr(0, colon));
    if (!number || *number > 3'650ull * 86'400) return std::nullopt;
    parts.push_back(*number);
    if (colon == std::string_view::npos) break;
    text = text.substr(colon + 1);
  }
  if (parts.size() > 3) return std::nullopt;
  if (dashed) {
    parts.resize(3);
    return days * 86'400 + parts[0] * 3'600 + parts[1] * 60 + parts[2];
  }
  if (parts.size() == 1) return parts[0] * 60;
  if (parts.size() == 2) return parts[0] * 60 + parts[1];
  return parts[0] * 3'600 + parts[1] * 60 + parts[2];
}

std::optional<std::uint64_t> units_of_time(std::string_view text) {
  constexpr std::string_view units = "dhms";
  constexpr double unit_s[] = {86'400, 3'600, 60, 1};
  double sum = 0;
  do {
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const auto unit = units.find_first_of(text.substr(0, 1));
    if (error != std::errc{} || !std::isfinite(number) || number < 0 || unit == units.npos) return std::nullopt;
    sum += number * unit_s[unit];
    text.remove_prefix(1);
  } while (!text.empty());
  return static_cast<std::uint64_t>(std::min(std::ceil(sum), seconds(forever)));
}

}  // namespace

std::optional<std::uint64_t> parse_duration_s(std::string_view text) {
  const auto time = slurm_time(text);
  return time ? time : units_of_time(text);
}

std::string format_utc(WallTime time) {
  using namespace std::chrono;
  const auto instant = sys_time<milliseconds>(milliseconds(time.unix_ms));
  const auto day = floor<days>(instant);
  const year_month_day date(day);
  const hh_mm_ss clock(instant - day);
  char text[48];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()), static_cast<int>(clock.subseconds().count()));
  return text;
}

std::string format_utc_seconds(WallTime time) {
  auto text = format_utc(time);
  return text.erase(text.find('.')) + "Z";
}

}  // namespace hansa
