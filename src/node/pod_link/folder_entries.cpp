#include "src/node/pod_link/folder_entries.hpp"

#include <fcntl.h>

namespace hansa::kubernetes {

FolderNames::FolderNames(int folder) {
  Fd own(::openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (own.valid()) listing_.reset(::fdopendir(own.release()));
}

const char* FolderNames::next() {
  errno = listing_ ? 0 : EBADF;
  while (const auto* item = listing_ ? ::readdir(listing_.get()) : nullptr) {
    if (const std::string_view name = item->d_name; name != "." && name != "..") return item->d_name;
  }
  return nullptr;
}

Fd enter_folder(int parent, const std::string& name) {
  struct stat facts {};
  if (::fstatat(parent, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISDIR(facts.st_mode)) return {};
  if ((facts.st_mode & S_IRWXU) != S_IRWXU) ::fchmodat(parent, name.c_str(), facts.st_mode | S_IRWXU, 0);
  return Fd(::openat(parent, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

void remove_entry(int parent, const std::string& name) {
  const Fd folder = enter_folder(parent, name);
  if (folder.valid()) {
    for (FolderNames names(folder.get()); const char* inner = names.next();) remove_entry(folder.get(), inner);
  }
  ::unlinkat(parent, name.c_str(), folder.valid() ? AT_REMOVEDIR : 0);
}

void set_mode_and_time(int file, const FileEntry& entry) {
  const auto rest = (entry.modified % nanoseconds_per_second + nanoseconds_per_second) % nanoseconds_per_second;
  const timespec time{entry.modified / nanoseconds_per_second - (entry.modified < 0 && rest > 0 ? 1 : 0), rest};
  const timespec times[] = {time, time};
  ::fchmod(file, entry.mode & 0777);
  ::futimens(file, times);
}

}  // namespace hansa::kubernetes
