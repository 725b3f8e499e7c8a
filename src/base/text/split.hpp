// Trimming and splitting text. These wrap Abseil, whose string_view is not the standard one in Debian 12.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

std::string_view trimmed(std::string_view text);
std::string_view trimmed_at_end(std::string_view text);

// The parts between the marks. Empty parts are left out.
std::vector<std::string> split(std::string_view text, char mark);
std::vector<std::string> split_at_any(std::string_view text, std::string_view marks);
// Empty parts are kept, so there is one more part than there are marks in the text.
std::vector<std::string> split_keeping_empty(std::string_view text, std::string_view marks);
// The trimmed cells of a row, empty ones included. They point into `row`.
std::vector<std::string_view> trimmed_cells(std::string_view row, char mark);

}  // namespace hansa
