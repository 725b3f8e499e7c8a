#include "src/clients/command/slurm/format.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <utility>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/text/text_width.hpp"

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

// Of "12", "2G", "1-02:03:04" and "1042_7"; what is none of these comes behind them.
std::pair<double, double> amount_of(const std::string& text) {
  constexpr std::pair<double, double> none{INFINITY, 0};
  if (text.empty() || text.front() < '0' || text.front() > '9') return none;
  const auto number = [&](std::size_t at) { return std::strtod(text.c_str() + at, nullptr); };
  const auto mark = text.find_first_not_of("0123456789");
  if (mark == std::string::npos) return {number(0), 0};
  if (text[mark] == '_') return {number(0), number(mark + 1)};
  if (mark + 1 == text.size() && (text[mark] == 'M' || text[mark] == 'G'))
    return {number(0) * (text[mark] == 'G' ? 1024 : 1), 0};
  const auto seconds = text.find(':') != std::string::npos ? parse_time(text) : usage_error("");
  return seconds ? std::pair{static_cast<double>(*seconds), 0.0} : none;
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
    if (text.starts_with("all")) {
      field.name = "all";
      text.remove_prefix(field.name.size());
      format.fields.push_back(std::move(field));
      continue;
    }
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

LineFormat parse_long_format(std::string_view text) {
  constexpr std::size_t width_usual = 20;
  LineFormat format;
  for (const auto& item : split(text, ',')) {
    const auto colon = item.find(':');
    auto width = std::string_view(item).substr(colon == std::string::npos ? item.size() : colon + 1);
    FormatField field{.before = {}, .name = item.substr(0, colon)};
    field.right = width.starts_with('.');
    if (field.right) width.remove_prefix(1);
    field.width = take_number(width);
    if (colon == std::string::npos) field.width = width_usual;
    field.before = std::exchange(format.behind, std::string(width));  // what is left stands behind the field
    format.fields.push_back(std::move(field));
  }
  return format;
}

std::string format_line(const LineFormat& format, const std::function<std::string(std::size_t field)>& value_of) {
  std::string line;
  for (std::size_t i = 0; i < format.fields.size(); ++i)
    line += format.fields[i].before + fitted(value_of(i), format.fields[i]);
  return line + format.behind + "\n";
}

void sort_lines(std::vector<std::size_t>& lines, std::string_view key, const std::vector<std::string>& values) {
  std::map<std::string_view, double> firsts;
  std::vector<std::pair<std::pair<double, double>, std::string_view>> ranks;
  ranks.reserve(values.size());
  for (const auto& value : values) {
    const auto first = key.starts_with('#') ? firsts.emplace(value, firsts.size()).first->second : 0;
    ranks.emplace_back(key.starts_with('#') ? std::pair{first, 0.0} : amount_of(value), value);
  }
  std::stable_sort(lines.begin(), lines.end(), [&, down = key.starts_with('-')](auto a, auto b) {
    return down ? ranks[b] < ranks[a] : ranks[a] < ranks[b];
  });
}

}  // namespace hansa::client
