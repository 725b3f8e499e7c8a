#include "src/files/inputs/ignored_output.hpp"

#include <fcntl.h>

#include "src/base/os/fd.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/submission_folder.hpp"

namespace hansa::staging {

static bool travels_only_without(const std::string& folder, const std::string& output) {
  auto options = travel_options(folder, {.bytes_max = UINT64_MAX});
  if (find_inputs(folder, {}, options).ok()) return false;
  options.stays = [&output, stays = options.stays](const std::string& path, bool is_folder) {
    return path == output || stays(path, is_folder);
  };
  return find_inputs(folder, {}, options).ok();
}

bool ignore_crowded_output(const std::string& folder, const std::string& output) {
  if (output.find_first_of("\r\n") != output.npos || !travels_only_without(folder, output)) return false;
  std::string lines = "\n# hansa --output-dataset\n/";
  for (const char letter : output) {
    if (std::string_view("\\*?[").contains(letter)) lines += '\\';
    lines += letter;
  }
  const auto path = folder + "/" + ignore_file_name;
  const Fd file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644));
  return file.valid() && write_all(file.get(), lines + "/\n");
}

}  // namespace hansa::staging
