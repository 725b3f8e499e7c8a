#include "src/files/images/file_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <memory>

#include "src/files/files.hpp"
#include "src/files/images/tool.hpp"

namespace hansa::images {
namespace {

// What a walk does to each entry. Returns false with errno set on failure.
using EntryChange = bool (*)(int folder, const char* name, const struct stat& entry);

bool open_to_owner(int folder, const char* name, const struct stat& entry) {
  constexpr mode_t to_list = S_IRUSR | S_IXUSR;
  if (!S_ISDIR(entry.st_mode) || (entry.st_mode & to_list) == to_list) return true;
  return ::fchmodat(folder, name, S_IRWXU, AT_SYMLINK_NOFOLLOW) == 0;
}

bool seal_entry(int folder, const char* name, const struct stat& entry) {
  const auto mode = entry.st_mode;
  if (!S_ISDIR(mode) && !S_ISREG(mode) && !S_ISLNK(mode)) return ::unlinkat(folder, name, 0) == 0;
  static const auto user = ::geteuid();
  static const auto group = ::getegid();
  const mode_t wanted = S_ISDIR(mode) || (mode & 0111) != 0 ? 0755 : 0644;
  if (!S_ISLNK(mode) && (mode & 07777) != wanted && ::fchmodat(folder, name, wanted, 0) != 0) return false;
  return entry.st_uid == user || ::fchownat(folder, name, user, group, AT_SYMLINK_NOFOLLOW) == 0;
}

struct CloseListing {
  void operator()(DIR* listing) const { ::closedir(listing); }
};

class TreeWalk {
 public:
  explicit TreeWalk(EntryChange change) : change_(change) {}

  Result<TreeSize> run(const std::string& folder) {
    if (auto walked = visit(AT_FDCWD, folder.c_str(), 0); !walked) return walked.error();
    return size_;
  }

 private:
  static constexpr int depth_max = 200;  // each level holds a descriptor

  // A missing entry is no error: a tool that still runs may have removed it during the walk.
  static Status failed_at(const char* name) {
    return errno == ENOENT ? success() : Status(staging::file_error(ReasonCode::path_not_read, name, errno));
  }

  Status visit(int folder, const char* name, int depth) {
    struct stat entry {};
    if (::fstatat(folder, name, &entry, AT_SYMLINK_NOFOLLOW) != 0 || !change_(folder, name, entry))
      return failed_at(name);
    const std::uint64_t names = S_ISDIR(entry.st_mode) ? 1 : std::max<std::uint64_t>(entry.st_nlink, 1);
    size_.bytes += static_cast<std::uint64_t>(std::max<std::int64_t>(entry.st_blocks * 512, entry.st_size)) / names;
    ++size_.files;
    return S_ISDIR(entry.st_mode) ? enter(folder, name, depth + 1) : success();
  }

  Status enter(int parent, const char* name, int depth) {
    if (depth > depth_max) return refusal({ReasonCode::image_too_deep, {{"most", depth_max}}});
    Fd opened(::openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    const std::unique_ptr<DIR, CloseListing> listing(opened.valid() ? ::fdopendir(opened.get()) : nullptr);
    if (!listing) return failed_at(name);
    const int folder = opened.release();
    while (const auto* item = ::readdir(listing.get())) {
      if (const std::string_view each = item->d_name; each == "." || each == "..") continue;
      if (auto visited = visit(folder, item->d_name, depth); !visited) return visited;
    }
    return success();
  }

  EntryChange change_;
  TreeSize size_;
};

}  // namespace

Result<TreeSize> measure_tree(const std::string& folder) {
  return TreeWalk(open_to_owner).run(folder);
}

Result<TreeSize> seal_tree(const std::string& folder) {
  return TreeWalk(seal_entry).run(folder);
}

void remove_tree(const std::string& folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (!error) return;
  (void)run_tool({.words = {"chmod", "-R", "u+rwX", "--", folder}});
  (void)run_tool({.words = {"rm", "-rf", "--", folder}});
}

}  // namespace hansa::images
