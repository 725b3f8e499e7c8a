#include "src/node/shim/batch_script.hpp"

#include <fcntl.h>

#include "src/node/run/run_files.hpp"

namespace hansa {

std::optional<std::string> batch_script(const std::string& shim, const std::string& control_folder) {
  constexpr std::size_t line_max = 127;  // the longest #! line before Linux 5.1
  const auto line = "#!" + shim + " " + std::string(batch_option) + "\n";
  if (line.size() > line_max || (shim + control_folder).find_first_of(" \t\n") != std::string::npos)
    return std::nullopt;
  return line + control_folder + "\n";
}

std::string control_folder_in(const char* script_path) {
  const auto script = read_file_at(AT_FDCWD, script_path, small_file_bytes_max).value_or("");
  const auto begin = script.find('\n') + 1;
  return begin == 0 ? "" : script.substr(begin, script.find('\n', begin) - begin);
}

}  // namespace hansa
