#include "src/clients/command/submit/temporary_paths.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"

namespace hansa::client {

bool is_in_temporary_folder(const std::string& path) {
  const auto home = plain_path(from_environment("HOME"));
  const std::string folders[] = {"/tmp",
                                 "/var/tmp",
                                 "/dev/shm",
                                 plain_path(from_environment("TMPDIR")),
                                 plain_path(from_environment("TMP")),
                                 plain_path(from_environment("TEMP"))};
  return std::ranges::any_of(folders, [&](const std::string& folder) {
    return path_is_within(path, folder) && !(path_is_within(home, folder) && path_is_within(path, home));
  });
}

bool names_temporary_folder(const std::string& name, const std::string& path) {
  std::error_code error;
  if (!is_in_temporary_folder(path) || !std::filesystem::is_directory(path, error)) return false;
  const auto endings = {"TMP", "TEMP", "TMPDIR", "TMP_DIR", "TEMPDIR", "TEMP_DIR"};
  return std::ranges::any_of(endings, [&](const char* ending) { return name.ends_with(ending); }) ||
         is_among(path, " /tmp /var/tmp ") || std::filesystem::is_empty(path, error);
}

}  // namespace hansa::client
