// A backup's last line is a hash of all bytes before it. SQLite ignores that line, and can't see a changed byte in a
// value.
#pragma once

#include <string>

#include "hansa/types/result.hpp"

namespace hansa {

Status append_checksum(const std::string& path);
// A file without the line passes: older releases wrote none.
Status check_checksum(const std::string& path);

}  // namespace hansa
