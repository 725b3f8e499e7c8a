#include "src/base/types/reason_slots.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdio>

namespace hansa::sentences {
namespace {

std::string printed(const char* format, double number) {
  char text[64];
  std::snprintf(text, sizeof text, format, number);
  return text;
}

std::string span_text(double number) {
  const auto whole = static_cast<std::int64_t>(number);
  if (whole < 120) return std::to_string(std::max<std::int64_t>(whole, 1)) + " s";
  if (whole < 7200) return std::to_string(whole / 60) + " min";
  return std::to_string(whole / 3600) + " h " + std::to_string(whole % 3600 / 60) + " min";
}

std::string ms_text(double number) {
  const auto tenths = (std::llround(number * 1e6) + 50) / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " ms";
}

}  // namespace

Slot take_slot(std::string_view& sentence) {
  const auto end = sentence.find('}');
  auto inner = sentence.substr(1, end - 1);
  sentence.remove_prefix(end + 1);
  const bool optional = inner.starts_with('?');
  if (optional) inner.remove_prefix(1);
  const auto colon = inner.find(':');
  const auto format = colon == std::string_view::npos ? std::string_view() : inner.substr(colon + 1);
  return {.name = inner.substr(0, colon), .format = format, .optional = optional};
}

std::string number_text(double number, std::string_view format) {
  if (format == "seconds") return number < 120 ? printed("%.1f s", number) : span_text(number);
  if (format == "ms") return ms_text(number);
  if (format == "span") return span_text(number);
  if (format == "hours") return printed("%.3g h", number / 3600);
  if (format == "percent") return printed("%.3g%%", number * 100);
  return printed("%.0f", number);
}

}  // namespace hansa::sentences
