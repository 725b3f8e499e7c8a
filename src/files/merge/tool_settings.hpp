// Recognises files that tools act on unasked, such as .bashrc. Paths are relative to the submission folder.
#pragma once

#include <string>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

bool is_read_by_tools(const std::string& path, EntryKind kind);
// Whether the path is a hansa.toml. That file says what later jobs send along and run first.
bool is_project_file(const std::string& path);

}  // namespace hansa::staging
