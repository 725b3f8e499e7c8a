// A backup ends with a line that hashes all bytes before it, because SQLite itself can't detect a changed byte in a
// value. SQLite ignores that line.
#pragma once

#include <string>

#include "hansa/types/result.hpp"

namespace hansa {

Status append_checksum(const std::string& path);
// A file without a checksum line passes, because older releases wrote none.
Status check_checksum(const std::string& path);

}  // namespace hansa
