// Writes CSV for spreadsheets. Its texts come from users and other sites, so they are untrusted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// Without this byte-order mark, Excel on a Chinese Windows reads UTF-8 as GBK.
inline constexpr std::string_view excel_mark = "\uFEFF";

// What a spreadsheet would run as a formula gets an apostrophe before it. Control characters become '?'.
std::string csv_field(std::string text);
std::string csv_line(const std::vector<std::string>& fields);

}  // namespace hansa
