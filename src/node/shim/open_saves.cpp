#include "src/node/shim/open_saves.hpp"

#include <sys/stat.h>

#include <ctime>
#include <filesystem>

#include "src/files/log_names.hpp"

namespace hansa {

// The mode of a link in /proc tells how its file was opened.
static bool is_being_written(const std::filesystem::path& descriptor) {
  constexpr std::time_t rest_s = 5;
  struct stat link {};
  struct stat file {};
  return ::lstat(descriptor.c_str(), &link) == 0 && (link.st_mode & S_IWUSR) != 0 &&
         ::stat(descriptor.c_str(), &file) == 0 && file.st_mtime + rest_s >= std::time(nullptr);
}

std::set<std::string> open_saves_of(pid_t process, const std::string& folder) {
  namespace fs = std::filesystem;
  std::set<std::string> saves;
  if (folder.empty()) return saves;
  std::error_code error;
  for (fs::directory_iterator each("/proc/" + std::to_string(process) + "/fd", error), end; each != end;
       each.increment(error)) {
    const std::string path = fs::read_symlink(*each, error);
    if (path.starts_with(folder + "/") && !staging::is_named_as_log(path) && is_being_written(*each))
      saves.insert(path);
  }
  return saves;
}

}  // namespace hansa
