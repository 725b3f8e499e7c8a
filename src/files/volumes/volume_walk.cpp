#include "src/files/volumes/volume_walk.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <memory>

#include "hansa/types/mount_path.hpp"
#include "messages/datasets.hpp"
#include "src/files/beneath.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// A folder with more entries is listed in several passes, so that memory does not grow with the folder.
constexpr std::size_t names_per_listing = 1u << 17;

void keep_first_names(std::vector<std::string>& names) {
  if (names.size() <= names_per_listing) return;
  std::nth_element(names.begin(), names.begin() + names_per_listing, names.end());
  names.resize(names_per_listing);
}

// Replaces `names` by the next batch of the folder's names, in sorted order. Returns false with errno set on failure.
bool list_next_names(DIR* folder, std::vector<std::string>& names) {
  const auto after = names.empty() ? std::string() : names.back();
  names.clear();
  ::rewinddir(folder);
  for (errno = 0; const auto* item = ::readdir(folder); errno = 0) {
    const std::string_view name = item->d_name;
    if (name != "." && name != ".." && name > after) names.emplace_back(name);
    if (names.size() == 2 * names_per_listing) keep_first_names(names);
  }
  if (errno != 0) return false;
  keep_first_names(names);
  std::sort(names.begin(), names.end());
  return true;
}

struct VolumeWalk {
  const VolumeSource& source;
  const VisitVolumeEntry& visit;

  Status unreadable(const std::string& path) const {
    if (!path.empty() && source.has_vanished()) return success();
    return file_error(ReasonCode::path_not_read, source.folder + "/" + path, errno);
  }

  // `prefix` is empty or ends with a slash. Its first `linked` bytes name a link that was followed.
  Status walk(const std::string& prefix, std::size_t linked) const {
    auto opened =
        source.open(prefix.empty() ? source.folder : source.folder + "/" + parent_of(prefix), O_RDONLY | O_DIRECTORY);
    const std::unique_ptr<DIR, int (*)(DIR*)> folder(opened.valid() ? ::fdopendir(opened.release()) : nullptr,
                                                     ::closedir);
    std::vector<std::string> names;
    do {
      if (!folder || !list_next_names(folder.get(), names)) return unreadable(prefix);
      for (const auto& name : names) {
        if (auto found = look_at(::dirfd(folder.get()), name, {.path = prefix + name}, linked); !found) return found;
      }
    } while (names.size() == names_per_listing);
    return success();
  }

  bool keeps_link(const VolumeEntry& link, std::size_t linked) const {
    if (source.root >= 0) return true;
    if (source.kind != VolumeKind::dataset) return source.kind == VolumeKind::environment;
    const auto target = std::filesystem::path(link.path.substr(linked)).parent_path() / link.target;
    return target.is_relative() && !leads_out(target.lexically_normal().native());
  }

  Status look_at(int folder, const std::string& name, VolumeEntry entry, std::size_t linked) const {
    struct stat facts {};
    if (::fstatat(folder, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) return unreadable(entry.path);
    if (source.ignores && source.ignores(entry.path, S_ISDIR(facts.st_mode))) return success();
    if (auto allowed = source.may_go_on ? source.may_go_on() : success(); !allowed) return allowed;
    if (auto plain = check_volume_path(entry.path); !plain) return plain;
    if (!S_ISLNK(facts.st_mode)) return take(std::move(entry), facts, linked);
    char target[PATH_MAX];
    const auto size = ::readlinkat(folder, name.c_str(), target, sizeof target);
    if (size < 0) return unreadable(entry.path);
    entry.kind = EntryKind::link;
    entry.target.assign(target, static_cast<std::size_t>(size));
    if (source.is_home && entry.target.starts_with(home_link_mark)) return success();  // a link to a run's mount
    if (keeps_link(entry, linked)) return visit(std::move(entry), facts);
    if (source.kind == VolumeKind::dataset && ::fstatat(folder, name.c_str(), &facts, 0) != 0)
      return unreadable(entry.path);
    return take({.path = entry.path}, facts, entry.path.size() + 1);
  }

  Status take(VolumeEntry entry, const struct stat& facts, std::size_t linked) const {
    if (S_ISDIR(facts.st_mode)) {
      entry.kind = EntryKind::folder;
      const auto visited = visit(entry, facts);
      return visited ? walk(entry.path + "/", linked) : visited;
    }
    if (source.is_home && !S_ISREG(facts.st_mode)) return success();
    const bool may_be_sign_ins = entry.path.ends_with("logins") || linked > entry.path.size();
    if (may_be_sign_ins && !source.is_home && is_sign_in_file(source.folder + "/" + entry.path)) return success();
    entry.bytes = static_cast<std::uint64_t>(facts.st_size);
    if (!S_ISREG(facts.st_mode) || entry.bytes > volume_file_bytes_max)
      return refusal(about_file(source.folder + "/" + entry.path, ReasonCode::volume_file_invalid));
    if (source.root >= 0 && is_foreign_hard_link(source.root, facts))
      return refusal(about_file(entry.path, ReasonCode::file_of_another_user));
    if (source.kind != VolumeKind::image) {
      entry.is_executable = (facts.st_mode & 0111) != 0;
      entry.modified_ns = modified_ns(facts).value_or(0);
    }
    return visit(std::move(entry), facts);
  }
};

}  // namespace

Fd VolumeSource::open(const std::string& path, int flags) const {
  return root >= 0 ? open_beneath(root, path, flags) : Fd(::open(path.c_str(), flags | O_CLOEXEC));
}

bool VolumeSource::has_vanished() const {
  return is_home && (errno == ENOENT || errno == ENOTDIR || errno == ELOOP);
}

Status walk_volume(const VolumeSource& source, const VisitVolumeEntry& visit) {
  return VolumeWalk{source, visit}.walk("", 0);
}

}  // namespace hansa::staging
