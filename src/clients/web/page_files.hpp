// The files of the web page, as they were built into the program.
#pragma once

#include <map>
#include <string_view>

namespace hansa {

// By the path under which they are served.
std::map<std::string_view, std::string_view> page_files();

}  // namespace hansa
