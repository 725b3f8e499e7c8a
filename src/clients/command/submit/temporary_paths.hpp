// Tells temporary files and folders, which differ in each session and each run, from those that a user keeps.
#pragma once

#include <string>

namespace hansa::client {

// Whether the absolute path is within /tmp, $TMPDIR or the like. A home folder that lies there does not count.
bool is_in_temporary_folder(const std::string& path);

// Whether a variable with this name and this path only offers room for temporary files, as R_SESSION_TMPDIR does.
bool names_temporary_folder(const std::string& name, const std::string& path);

// Whether a tool seems to have written this script for one submission from the current folder.
bool is_temporary_script(const std::string& file);

}  // namespace hansa::client
