// Numbers in the cells of a table: 1234.5, 1,234.5, 1.234,5, 1 234,5.
#include <fmt/format.h>
#include <algorithm>
#include <charconv>
#include <cmath>

#include "hansa/types/translation.hpp"
#include "src/simulator/replay/records.hpp"

namespace hansa::replay {
namespace {

char other_mark(char mark) {
  return mark == '.' ? ',' : '.';
}

// Parses `text` with this decimal mark. Fails if a group of thousands does not have exactly three digits.
std::optional<double> number_with(char decimal_mark, std::string text) {
  const char group_mark = other_mark(decimal_mark);
  for (const std::string_view space : {" ", "\u00a0", "\u202f", "\u2009", "'"}) {
    for (auto at = text.find(space); at != std::string::npos; at = text.find(space, at))
      text.replace(at, space.size(), 1, group_mark);
  }
  const auto whole = std::min(text.find(decimal_mark), text.size());
  if (text.contains(group_mark)) {
    if (text[0] == '0' || text[0] == group_mark || text.rfind(group_mark) > whole) return std::nullopt;
    for (std::size_t i = 0; i < whole; ++i) {
      if ((text[i] == group_mark) != ((whole - i) % 4 == 0)) return std::nullopt;
    }
    std::erase(text, group_mark);
  }
  std::replace(text.begin(), text.end(), ',', '.');
  return number_in(text);
}

// Returns '.' or ',' if the cell is a number with only that decimal mark; 0 if it is one with both, or with neither.
char decimal_mark_of(const std::string& cell) {
  const bool with_point = number_with('.', cell).has_value(), with_comma = number_with(',', cell).has_value();
  return with_point == with_comma ? '\0' : with_point ? '.' : ',';
}

}  // namespace

std::optional<double> number_in(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_whole = error == std::errc{} && end == text.data() + text.size() && std::isfinite(number);
  return is_whole ? std::optional(number) : std::nullopt;
}

double Records::number(Column column, double most) const {
  auto cell = text(column);
  if (cell.ends_with('+')) cell.pop_back();  // sinfo's "at least"
  if (cell.empty() || !column) return 0;
  const auto with_point = number_with('.', cell), with_comma = number_with(',', cell);
  auto found = with_point ? with_point : with_comma;
  if (with_point && with_comma && with_point != with_comma) {
    // Decimal commas come from spreadsheets, which then quote the cell or use a separator other than ',' and ' '.
    const bool may_be_either = separator_ != ',' && separator_ != ' ';
    const char mark = may_be_either || cell.contains(',') ? convention_of(*column, decimal_mark_of) : '.';
    if (mark == 0 && may_be_either)
      fail(column, tr("written without a mark for thousands, or with a fourth decimal: it could mean {} or {}",
                      fmt::to_string(*with_point), fmt::to_string(*with_comma)));
    if (mark == ',') found = with_comma;
  }
  if (!found || *found < 0 || *found > most) fail(column, tr("a number from 0 to {}", fmt::format("{:.0f}", most)));
  return *found;
}

double Records::stated_number(Column column, double most) const {
  if (text(column).empty()) fail(column, tr("a number: an empty cell does not count as 0"));
  return number(column, most);
}

}  // namespace hansa::replay
