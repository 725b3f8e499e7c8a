#include "src/clients/command/billing/export_text.hpp"

#include <cstdio>

#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {

std::string csv_text(const std::string& text) {
  return csv_field(harmless(text));
}

std::string markup_text(const std::string& text) {
  constexpr std::string_view marks = "&<>\"";
  constexpr const char* entities[] = {"&amp;", "&lt;", "&gt;", "&quot;"};
  std::string out;
  for (const char c : harmless(text)) {
    const auto mark = marks.find(c);
    out += mark == std::string_view::npos ? std::string(1, c) : entities[mark];
    if (out.ends_with("\xEF\xBF\xBE") || out.ends_with("\xEF\xBF\xBF")) out.back() = '\xBD';  // XML forbids U+FFFE/FFFF
  }
  return out;
}

std::string plain_decimal(double number, int decimals) {
  char digits[400];
  std::snprintf(digits, sizeof digits, "%.*f", decimals, number);
  std::string text = digits;
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

std::string whole_seconds(const std::string& utc) {
  return utc.empty() ? "" : utc.substr(0, utc.find('.')) + 'Z';
}

double billed_unit_hours(const nlohmann::json& charge) {
  return number_of(charge, "billed_units") * number_of(charge, "billed_s") / 3600;
}

}  // namespace hansa::client
