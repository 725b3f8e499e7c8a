// Every reader of TOML parses through this function, because toml++ by itself crashes on some texts.
#pragma once

#include <toml++/toml.h>

#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa {

// `bytes` may be UTF-8 or UTF-16. A key may have 32 parts, and brackets may nest 32 deep. An error names `path` and the
// line. The caller limits the size.
Result<toml::table> parse_toml(std::string_view bytes, const std::string& path);

}  // namespace hansa
