#include "src/base/text/split.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

namespace hansa {
namespace {

absl::string_view for_abseil(std::string_view text) {
  return {text.empty() ? "" : text.data(), text.size()};  // Abseil splits a null pointer into no part at all
}

std::string_view from_abseil(absl::string_view text) {
  return {text.data(), text.size()};
}

}  // namespace

std::string_view trimmed(std::string_view text) {
  return from_abseil(absl::StripAsciiWhitespace(for_abseil(text)));
}

std::string_view trimmed_at_end(std::string_view text) {
  return from_abseil(absl::StripTrailingAsciiWhitespace(for_abseil(text)));
}

std::vector<std::string> split(std::string_view text, char mark) {
  return split_at_any(text, {&mark, 1});
}

std::vector<std::string> split_at_any(std::string_view text, std::string_view marks) {
  return absl::StrSplit(for_abseil(text), absl::ByAnyChar(for_abseil(marks)), absl::SkipEmpty());
}

std::vector<std::string> split_keeping_empty(std::string_view text, std::string_view marks) {
  return absl::StrSplit(for_abseil(text), absl::ByAnyChar(for_abseil(marks)));
}

std::vector<std::string_view> trimmed_cells(std::string_view row, char mark) {
  std::vector<std::string_view> cells;
  for (const auto cell : absl::StrSplit(for_abseil(row), mark)) cells.push_back(trimmed(from_abseil(cell)));
  return cells;
}

}  // namespace hansa
