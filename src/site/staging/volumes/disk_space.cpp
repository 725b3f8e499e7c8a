#include "src/site/staging/volumes/disk_space.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>

#include "src/files/file_time.hpp"

namespace hansa::staging {
namespace {

void list_at(int parent, const std::string& name, const std::function<void(int, const std::string&)>& visit) {
  const int folder = ::openat(parent, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  DIR* listing = folder < 0 ? nullptr : ::fdopendir(folder);
  if (listing == nullptr) return;
  while (const auto* item = ::readdir(listing)) {
    const std::string child = item->d_name;
    if (child != "." && child != "..") visit(folder, child);
  }
  ::closedir(listing);
}

void remove_tree_at(int parent, const std::string& name) {
  struct stat facts {};
  if (::unlinkat(parent, name.c_str(), 0) == 0) return;
  if (::fstatat(parent, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISDIR(facts.st_mode)) return;
  ::fchmodat(parent, name.c_str(), 0700, 0);
  list_at(parent, name, remove_tree_at);
  ::unlinkat(parent, name.c_str(), AT_REMOVEDIR);
}

}  // namespace

// The "/." follows a symlink at `folder` itself, because an operator may have moved the folder and left a link.
void for_each_name(const std::string& folder, const std::function<void(const std::string&)>& visit) {
  list_at(AT_FDCWD, folder + "/.", [&](int, const std::string& name) { visit(name); });
}

std::uint64_t tree_bytes(const std::string& path) {
  struct stat facts {};
  if (::lstat(path.c_str(), &facts) != 0) return 0;
  auto bytes = std::max(static_cast<std::uint64_t>(facts.st_size), file_overhead_bytes);
  if (!S_ISDIR(facts.st_mode)) return bytes / std::max<std::uint64_t>(facts.st_nlink, 1);
  for_each_name(path, [&](const std::string& name) { bytes += tree_bytes(path + "/" + name); });
  return bytes;
}

void remove_volume_tree(const std::string& path) {
  remove_tree_at(AT_FDCWD, path);
}

std::uint64_t free_disk_bytes(const std::string& folder) {
  struct statvfs space {};
  return ::statvfs(folder.c_str(), &space) == 0 ? std::uint64_t{space.f_bavail} * space.f_frsize : UINT64_MAX;
}

bool on_one_disk(const std::string& one, const std::string& other) {
  const auto device_of = [](const std::string& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) ::stat(path.substr(0, path.rfind('/')).c_str(), &facts);
    return facts.st_dev;
  };
  return device_of(one) == device_of(other);
}

void mark_used(const std::string& path) {
  ::utimensat(AT_FDCWD, path.c_str(), nullptr, 0);
}

std::int64_t last_used_ns(const std::string& path) {
  struct stat facts {};
  return ::stat(path.c_str(), &facts) == 0 ? modified_ns(facts).value_or(0) : 0;
}

std::int64_t seconds_unused(const std::string& path) {
  return std::time(nullptr) - last_used_ns(path) / 1'000'000'000;
}

}  // namespace hansa::staging
