// A batch script whose interpreter is the wrapper, so that no shell has to start for a job.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hansa {

inline constexpr std::string_view batch_option = "--batch";

// Nothing if a path has white space, or the wrapper's is too long for a #! line.
std::optional<std::string> batch_script(const std::string& shim, const std::string& control_folder);
// Empty if the file is no such script.
std::string control_folder_in(const char* script_path);

}  // namespace hansa
