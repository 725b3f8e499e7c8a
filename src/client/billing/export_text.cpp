#include "src/client/billing/export_text.hpp"

#include <algorithm>
#include <cstdio>

#include "src/client/text/json_read.hpp"
#include "src/client/text/text_width.hpp"

namespace hansa::client {
namespace {

bool looks_like_formula(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  const auto marks = {"=", "+", "-", "@", "＝", "＋", "－", "＠"};
  return std::any_of(marks.begin(), marks.end(), [&](const char* mark) { return text.starts_with(mark); });
}

}  // namespace

std::string csv_text(const std::string& text) {
  auto plain = harmless(text);
  if (looks_like_formula(plain)) plain.insert(0, 1, '\'');
  if (plain.find_first_of(",;\" ") == std::string::npos) return plain;
  std::string quoted = "\"";
  for (const char c : plain) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

std::string csv_line(const std::vector<std::string>& fields) {
  std::string line;
  for (const auto& field : fields) line.append(&field == fields.data() ? "" : ",").append(field);
  return line + '\n';
}

std::string markup_text(const std::string& text) {
  constexpr std::string_view marks = "&<>\"";
  constexpr const char* entities[] = {"&amp;", "&lt;", "&gt;", "&quot;"};
  std::string out;
  for (const char c : harmless(text)) {
    const auto mark = marks.find(c);
    out += mark == std::string_view::npos ? std::string(1, c) : entities[mark];
    if (out.ends_with("\xEF\xBF\xBE") || out.ends_with("\xEF\xBF\xBF")) out.back() = '\xBD';  // XML forbids these two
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
