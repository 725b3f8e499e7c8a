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

bool is_temporary_script(const std::string& file) {
  const auto path = real_path(std::filesystem::path(real_path(".")) / file), folder = real_path(".");
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return path_exists(file);  // a pipe, such as /dev/fd/63
  if (is_in_temporary_folder(path) && (!path_is_within(path, folder) || is_among(folder, " /tmp /var/tmp ")))
    return true;
  const auto way = std::filesystem::path(path).lexically_relative(folder);
  return std::any_of(way.begin(), way.end(), [](const std::filesystem::path& part) {
    const auto& name = part.native();
    return name.starts_with("tmp") || name.starts_with(".tmp") || name.starts_with("Rtmp") || name.ends_with(".tmp");
  });
}

}  // namespace hansa::client
