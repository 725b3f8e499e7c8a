#include "src/client/slurm_format.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "src/client/formats.hpp"
#include "src/client/text_width.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t width_max = 1'000;

std::size_t take_number(std::string_view& text) {
  std::size_t number = 0;
  while (!text.empty() && text.front() >= '0' && text.front() <= '9') {
    number = std::min(width_max, number * 10 + static_cast<std::size_t>(text.front() - '0'));
    text.remove_prefix(1);
  }
  return number;
}

std::string fitted(std::string text, const FormatField& field) {
  text = harmless(text);
  if (field.width == 0) return text;
  text = cut_to_width(text, field.width);
  const std::string blanks(field.width - std::min(field.width, shown_width(text)), ' ');
  return field.right ? blanks + text : text + blanks;
}

std::string in_lower_case(std::string_view text) {
  std::string result(text);
  std::transform(result.begin(), result.end(), result.begin(),
                 [](unsigned char c) { return static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c); });
  return result;
}

// Numbers by their value: 9 comes before 10.
bool comes_before(const std::string& a, const std::string& b) {
  const auto number = [](const std::string& text) {
    return !text.empty() && text.size() < 18 && text.find_first_not_of("0123456789") == std::string::npos;
  };
  return number(a) && number(b) ? std::stoull(a) < std::stoull(b) : a < b;
}

}  // namespace

Result<LineFormat> parse_format(std::string_view text) {
  LineFormat format;
  while (!text.empty()) {
    const auto percent = text.find('%');
    format.behind += text.substr(0, percent);
    if (percent == std::string_view::npos) break;
    text.remove_prefix(percent + 1);
    if (text.starts_with('%')) {
      format.behind += '%';
      text.remove_prefix(1);
      continue;
    }
    FormatField field{.before = std::exchange(format.behind, {})};
    field.right = text.starts_with('.');
    if (field.right) text.remove_prefix(1);
    field.width = take_number(text);
    if (text.empty()) return usage_error("the format ends inside a field: write it as in %.18i %j %t");
    field.letter = text.front();
    text.remove_prefix(1);
    format.fields.push_back(std::move(field));
  }
  return format;
}

Result<LineFormat> parse_long_format(std::string_view text, std::span<const FormatName> names,
                                     std::string_view others) {
  constexpr std::size_t width_usual = 20;
  LineFormat format;
  for (const auto& item : split(text, ',')) {
    const auto colon = item.find(':');
    auto width = std::string_view(item).substr(colon == std::string::npos ? item.size() : colon + 1);
    FormatField field;
    field.right = width.starts_with('.');
    if (field.right) width.remove_prefix(1);
    field.width = take_number(width);
    if (colon == std::string::npos) field.width = width_usual;
    field.before = std::exchange(format.behind, std::string(width));  // what is left stands behind the field
    const auto name = in_lower_case(item.substr(0, colon));
    const auto known = std::find_if(names.begin(), names.end(), [&](const auto& n) { return n.long_name == name; });
    if (known != names.end()) {
      field.letter = known->letter;
    } else if (name.find(' ') == std::string::npos && others.find(" " + name + " ") != std::string_view::npos) {
      field.header = in_capitals(name);
    } else {
      return usage_error("--Format has no field '" + item.substr(0, colon) + "'");
    }
    format.fields.push_back(std::move(field));
  }
  return format;
}

std::string format_line(const LineFormat& format, const std::function<std::string(char letter)>& value_of) {
  std::string line;
  for (const auto& field : format.fields) line += field.before + fitted(value_of(field.letter), field);
  return line + format.behind + "\n";
}

std::string format_header(const LineFormat& format, std::span<const FormatName> names) {
  std::string line;
  for (const auto& field : format.fields) {
    const auto known =
        std::find_if(names.begin(), names.end(), [&](const auto& n) { return n.letter == field.letter; });
    const auto header = known != names.end() ? std::string(known->header) : field.header;
    line += field.before + fitted(header.empty() ? "N/A" : header, field);
  }
  return line + format.behind + "\n";
}

std::vector<std::size_t> sorted_lines(std::size_t count, std::string_view letters,
                                      const std::function<std::string(std::size_t line, char letter)>& value_of) {
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  const auto keys = split(letters, ',');
  std::vector<std::string> values(keys.empty() ? 0 : count);
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
    for (std::size_t line = 0; line < count; ++line) values[line] = value_of(line, key->back());
    std::stable_sort(order.begin(), order.end(), [&, down = key->starts_with('-')](auto a, auto b) {
      return down ? comes_before(values[b], values[a]) : comes_before(values[a], values[b]);
    });
  }
  return order;
}

}  // namespace hansa::client
