#include "src/files/inputs/ignore_rules.hpp"

#include <fnmatch.h>

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/inputs.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
constexpr std::string_view any_folders = "**";

// Blanks at the end don't count, except for one after a backslash.
std::string_view without_trailing_blanks(std::string_view line) {
  std::size_t end = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\' && i + 1 < line.size())
      ++i;
    else if (line[i] == ' ' || line[i] == '\t')
      continue;
    end = i + 1;
  }
  return line.substr(0, end);
}

std::string without_escaped_slashes(std::string_view pattern) {
  std::string text;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '\\' && i + 1 < pattern.size()) {
      if (pattern[++i] != '/') text += '\\';
    }
    text += pattern[i];
  }
  return text;
}

// Where the set that begins with the '[' at `at` ends; npos when it is never closed.
std::size_t end_of_set(std::string_view part, std::size_t at) {
  const auto first = part.find_first_not_of("!^", at + 1) == at + 1 ? at + 1 : at + 2;
  for (auto i = first; i < part.size(); ++i) {
    if (part[i] == ']' && i > first) return i;
    if (part[i] == '\\') ++i;
    if (part.substr(i).starts_with("[:") && part.find(":]", i) != std::string_view::npos) i = part.find(":]", i) + 1;
  }
  return std::string_view::npos;
}

// In git, a pattern with an unclosed '[' matches nothing, whereas fnmatch() would take the '[' literally.
bool closes_its_sets(std::string_view part) {
  for (std::size_t i = 0; i < part.size(); ++i) {
    if (part[i] == '\\')
      ++i;
    else if (part[i] == '[')
      i = end_of_set(part, i);
    if (i == std::string_view::npos) return false;
  }
  return true;
}

bool name_matches(const std::string& part, const std::string& name) {
  return ::fnmatch(part.c_str(), name.c_str(), 0) == 0;
}

}  // namespace

std::optional<IgnoreRules::Rule> IgnoreRules::parse_line(std::string_view line) {
  line = without_trailing_blanks(line);
  if (line.empty() || line.front() == '#') return std::nullopt;
  Rule rule;
  rule.takes = line.front() == '!';
  if (rule.takes) line.remove_prefix(1);
  rule.folders_only = line.ends_with('/');
  if (rule.folders_only) line.remove_suffix(1);
  auto pattern = without_escaped_slashes(line);
  rule.any_depth = !pattern.contains('/');
  if (pattern.starts_with('/')) pattern.erase(0, 1);
  if (pattern.empty()) return std::nullopt;
  rule.parts = split_path(pattern);
  for (auto& part : rule.parts) {
    if (!closes_its_sets(part)) return std::nullopt;
    if (part.size() > 1 && part.find_first_not_of('*') == std::string::npos) part = any_folders;
  }
  return rule;
}

Result<IgnoreRules> IgnoreRules::parse(std::string_view text) {
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF") || text.contains('\0'))
    return usage_error(ReasonCode::ignore_file_not_text);
  if (const auto good = utf8_length(text); good < text.size()) {
    const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(good), '\n');
    return usage_error({ReasonCode::ignore_line_not_unicode, {{"line", line}}});
  }
  IgnoreRules rules;
  while (!text.empty()) {
    const auto end = std::min(text.find_first_of("\r\n"), text.size());
    if (auto rule = parse_line(text.substr(0, end))) rules.rules_.push_back(std::move(*rule));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return rules;
}

// Matches without backtracking: reached[i] says that the names so far match the first i parts of the pattern.
bool IgnoreRules::matches(const Rule& rule, const std::vector<std::string>& names) {
  const auto& parts = rule.parts;
  if (rule.any_depth) return parts.front() == any_folders || name_matches(parts.front(), names.back());
  std::vector<bool> reached(parts.size() + 1, false);
  reached[0] = true;
  const auto skip_no_folders = [&] {  // "a/**/b" matches "a/b", but "a/**" does not match "a"
    for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
      if (reached[i] && parts[i] == any_folders) reached[i + 1] = true;
    }
  };
  skip_no_folders();
  for (const auto& name : names) {
    std::vector<bool> next(reached.size(), false);
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (!reached[i]) continue;
      const bool any = parts[i] == any_folders;
      if (any) next[i] = true;
      if (any ? i + 1 == parts.size() : name_matches(parts[i], name)) next[i + 1] = true;
    }
    reached = std::move(next);
    skip_no_folders();
  }
  return reached.back();
}

std::optional<bool> IgnoreRules::decide(std::string_view path, bool is_folder) const {
  const auto names = split_path(path);
  for (auto rule = rules_.rbegin(); rule != rules_.rend(); ++rule) {
    if ((!rule->folders_only || is_folder) && matches(*rule, names)) return !rule->takes;
  }
  return std::nullopt;
}

}  // namespace hansa::staging
