#include "src/files/merge/open_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>

#include "src/files/file_lease.hpp"

namespace hansa::staging {
namespace {

Writing writing_by(const std::filesystem::path& info_file) {
  std::ifstream info(info_file);
  std::string word;
  while (info >> word && word != "flags:") {
  }
  unsigned flags = 0;
  if (!(info >> std::oct >> flags)) return Writing::none;
  return (flags & O_APPEND) != 0 ? Writing::at_end : Writing::anywhere;
}

// AT_STATX_DONT_SYNC avoids waiting for a remote file system that hangs. Before Linux 4.11 the flag gives EINVAL.
bool look_at_open_file(int folder, const std::string& number, struct statx& file) {
  const auto look = [&](int flags) {
    return ::statx(folder, number.c_str(), flags, STATX_TYPE | STATX_INO, &file) == 0;
  };
  return look(AT_STATX_DONT_SYNC) || (errno == EINVAL && look(0));
}

void add_open_files(const std::filesystem::path& process, OpenFiles& open) {
  const auto files = open_folder(process / "fd");
  if (!files) return;
  for (const auto& number : names_in(files->get())) {
    struct stat link {};
    struct statx file {};
    if (::fstatat(files->get(), number.c_str(), &link, AT_SYMLINK_NOFOLLOW) != 0 || (link.st_mode & S_IWUSR) == 0 ||
        !look_at_open_file(files->get(), number, file) || !S_ISREG(file.stx_mode))
      continue;
    auto& writing = open[{makedev(file.stx_dev_major, file.stx_dev_minor), file.stx_ino}];
    writing = std::max(writing, writing_by(process / "fdinfo" / number));
  }
}

}  // namespace

OpenFiles list_open_files() {
  OpenFiles open;
  const auto processes = open_folder("/proc");
  if (!processes) return open;
  for (const auto& name : names_in(processes->get())) {
    if (name.front() >= '1' && name.front() <= '9') add_open_files("/proc/" + name, open);
  }
  return open;
}

Writing Writers::listed(int file) {
  if (!listed_at_ || std::chrono::steady_clock::now() - *listed_at_ > std::chrono::seconds(1)) {
    open_ = list_();
    listed_at_ = std::chrono::steady_clock::now();
  }
  struct stat facts {};
  ::fstat(file, &facts);
  const auto found = open_.find({facts.st_dev, facts.st_ino});
  return found == open_.end() ? Writing::none : found->second;
}

Writing Writers::of(int file) {
  auto lease = try_lease(file);
  for (int waits = 0; lease == Lease::refused && waits < 10 && waits_left_ > 0; ++waits, --waits_left_) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    lease = try_lease(file);
  }
  if (lease == Lease::granted) return Writing::none;
  const auto writing = listed(file);
  return writing == Writing::none && try_lease(file) == Lease::refused ? Writing::anywhere : writing;
}

}  // namespace hansa::staging
