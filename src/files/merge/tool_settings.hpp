// The names of files that tools act on unasked, in each spelling that a tool or a file system takes for them.
#pragma once

#include <string>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// Both functions take a path relative to the submission folder.
bool is_read_by_tools(const std::string& path, EntryKind kind);
// Whether the path is a hansa.toml. That file says what later jobs send along and run first.
bool is_project_file(const std::string& path);

}  // namespace hansa::staging
