#include "src/base/toml/parse_toml.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/config.hpp"

namespace hansa {
namespace {

constexpr int toml_depth_max = 32;

std::int64_t line_at(std::string_view text, std::size_t at) {
  return 1 + std::ranges::count(text.substr(0, at), '\n');
}

Error mistake_in_line(const std::string& path, std::int64_t line, const Reason& why) {
  return usage_error({ReasonCode::in_file_line, {{"path", path}, {"line", line}, {"why", why}}});
}

// `text` begins with a quote. A string that lacks its closing quote ends where the parser will refuse it.
std::size_t length_of_string(std::string_view text) {
  const char quote = text.front();
  const bool is_multiline = text.starts_with(std::string(3, quote));
  const auto mark = text.substr(0, is_multiline ? 3 : 1);
  for (auto at = mark.size(); at < text.size(); ++at) {
    if (text[at] == '\n' && !is_multiline) return at;
    if (text.substr(at).starts_with(mark))  // a multi-line string may end with quotes of its own
      return is_multiline ? std::min(text.find_first_not_of(quote, at), text.size()) : at + 1;
    if (text[at] == '\\' && quote == '"') ++at;
  }
  return text.size();
}

std::size_t length_of_token(std::string_view text) {
  if (text.front() == '"' || text.front() == '\'') return length_of_string(text);
  if (text.front() == '#') return std::min(text.find('\n'), text.size());
  std::size_t length = 1;
  while (length < text.size() && (static_cast<unsigned char>(text[length]) & 0xc0U) == 0x80) ++length;
  return length;
}

// toml++ recurses for each part of a key and each bracket, until the stack overflows. Its test for white space has
// undefined behaviour for some characters beyond ASCII, which TOML allows only in strings and comments.
Status check_before_parsing(std::string_view text, const std::string& path) {
  int parts = 1;
  int brackets = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto token = text.substr(at, length_of_token(text.substr(at)));
    if (token == ".") ++parts;
    if (token == "\n" || token == "," || token == "=") parts = 1;
    if (token == "[" || token == "{") ++brackets;
    if (token == "]" || token == "}") --brackets;
    if (std::max(parts, brackets) > toml_depth_max)
      return mistake_in_line(path, line_at(text, at), {ReasonCode::toml_too_deep, {{"most", toml_depth_max}}});
    if (static_cast<unsigned char>(token.front()) > 0x7f)
      return mistake_in_line(path, line_at(text, at), {ReasonCode::toml_needs_quotes, {{"text", token}}});
    at += token.size();
  }
  return success();
}

}  // namespace

Result<toml::table> parse_toml(std::string_view bytes, const std::string& path) {
  const auto text = text_of_file(std::string(bytes));
  if (const auto good = utf8_length(text); good < text.size())
    return usage_error({ReasonCode::line_not_unicode, {{"path", path}, {"line", line_at(text, good)}}});
  if (const auto checked = check_before_parsing(text, path); !checked) return checked.error();
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& problem) {
    const auto what = problem.description();
    const bool is_twice = what.contains("redefine existing table");
    const auto why = is_twice ? Reason(ReasonCode::table_twice, {{"error", what}}) : said(what);
    return mistake_in_line(path, problem.source().begin.line, why);
  }
}

}  // namespace hansa
