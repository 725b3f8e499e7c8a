// The files of the web page, as they were built into the program.
#pragma once

#include <map>
#include <string_view>

namespace hansa {

// The contents of each file, by the path under which it is served.
std::map<std::string_view, std::string_view> page_files();

}  // namespace hansa
