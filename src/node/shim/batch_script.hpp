// A batch script whose interpreter is the wrapper, so that no shell has to start for a job.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hansa {

inline constexpr std::string_view batch_option = "--batch";

// Returns the script's text, or nullopt if a path has white space or the wrapper's path is too long for a #! line.
std::optional<std::string> batch_script(const std::string& shim, const std::string& control_folder);
// Reads the control folder's path from a script that batch_script() made. Empty if the file is no such script.
std::string control_folder_in(const char* script_path);

}  // namespace hansa
