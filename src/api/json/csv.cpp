#include "src/api/json/csv.hpp"

#include <algorithm>

namespace hansa {
namespace {

bool looks_like_formula(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  const auto marks = {"=", "+", "-", "@", "＝", "＋", "－", "＠"};
  return std::any_of(marks.begin(), marks.end(), [&](const char* mark) { return text.starts_with(mark); });
}

}  // namespace

std::string csv_field(std::string text) {
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  if (looks_like_formula(text)) text.insert(0, 1, '\'');
  if (text.find_first_of(",;\" ") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

std::string csv_line(const std::vector<std::string>& fields) {
  std::string line;
  for (const auto& field : fields) line.append(&field == fields.data() ? "" : ",").append(field);
  return line + '\n';
}

}  // namespace hansa
