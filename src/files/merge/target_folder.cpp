#include "src/files/merge/target_folder.hpp"

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>

#include <cstdio>
#include <cstring>

#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"
#include "src/files/inputs/link_rewrite.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/names_beneath.hpp"
#include "src/files/pack.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr auto same_user = static_cast<uid_t>(-1);

// Copies group, ACL and extended attributes as far as permitted. File capabilities are dropped, like a setuid bit.
void copy_attributes(int from, int to) {
  struct stat facts {};
  if (::fstat(from, &facts) != 0) return;
  [[maybe_unused]] const int refused = ::fchown(to, same_user, facts.st_gid);
  ::fremovexattr(to, "system.posix_acl_access");
  std::string names(XATTR_LIST_MAX, '\0');
  std::string value(XATTR_SIZE_MAX, '\0');
  const auto end = ::flistxattr(from, names.data(), names.size());
  for (const char* name = names.data(); name - names.data() < end; name += std::strlen(name) + 1) {
    const auto size = ::fgetxattr(from, name, value.data(), value.size());
    if (size >= 0 && std::string_view(name) != "security.capability")
      ::fsetxattr(to, name, value.data(), static_cast<std::size_t>(size), 0);
  }
}

}  // namespace

bool same_content(const ManifestEntry& a, const ManifestEntry& b) {
  return a.kind == b.kind && a.chunks == b.chunks && a.target == b.target;
}

struct stat TargetFolder::facts_of(const std::string& path) const {
  const NameBeneath name(root(), path);
  struct stat facts {};
  if (::fstatat(name.folder(), name.last(), &facts, AT_SYMLINK_NOFOLLOW) != 0) return {};
  return facts;
}

const FoundFile& TargetFolder::look(const std::string& path) {
  const auto [place, is_new] = found_.try_emplace(path);
  auto& found = place->second;
  if (!is_new) return found;
  found.facts = facts_of(path);
  if (found.is_file()) {
    NullSink nowhere;
    found.is_read = pack_file(open_to_read(path).get(), found.entry, nowhere) && is_unchanged(path, found);
  } else if (S_ISLNK(found.facts.st_mode)) {
    const NameBeneath name(root(), path);
    char target[PATH_MAX];
    const auto size = ::readlinkat(name.folder(), name.last(), target, sizeof target);
    found.entry.kind = EntryKind::link;
    found.is_read = size > 0;
    if (found.is_read) found.entry.target.assign(target, static_cast<std::size_t>(size));
    // Make an absolute target relative, as at submission, so that it compares equal to the sent link.
    found.entry.target = relative_target(plan_.folder, path, found.entry.target).value_or(found.entry.target);
  } else if (found.is_folder()) {
    found.entry.kind = EntryKind::folder;
    found.is_read = true;
  }
  return found;
}

bool TargetFolder::is_unchanged(const std::string& path, const FoundFile& before) const {
  const auto now = facts_of(path);
  if (before.is_folder()) return S_ISDIR(now.st_mode);
  return now.st_ino == before.facts.st_ino && now.st_size == before.facts.st_size &&
         modified_ns(now) == modified_ns(before.facts);
}

bool TargetFolder::may_write(const std::string& path) const {
  const NameBeneath name(root(), path);
  return ::faccessat(name.folder(), name.last(), W_OK, 0) == 0;
}

Fd TargetFolder::open_to_read(const std::string& path) const {
  return open_beneath(root(), path.empty() ? "." : path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
}

Fd TargetFolder::open_to_edit(const std::string& path, int flags) const {
  const Fd file = open_to_read(path);
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0) return {};
  // Clear setuid and setgid bits here, because the kernel does not clear them when root writes.
  const bool is_plain = (facts.st_mode & (S_IWUSR | S_ISUID | S_ISGID)) == S_IWUSR;
  if (!is_plain) ::fchmod(file.get(), (facts.st_mode & 0777) | S_IWUSR);
  Fd opened = open_beneath(root(), path, O_RDWR | O_NOCTTY | flags);
  if (!is_plain) ::fchmod(file.get(), facts.st_mode & 0777);
  return opened;
}

// Whether the folder's default ACL sets a new entry's mode. It does not if the job chose other than the umask's mode.
bool TargetFolder::inherits_acl(const std::string& folder, mode_t mode, mode_t widest) const {
  return mode == (widest & ~plan_.umask) &&
         ::fgetxattr(open_to_read(folder).get(), "system.posix_acl_default", nullptr, 0) > 0;
}

// Failure is ignored: the kernel refuses a group of which the user is not a member.
void TargetFolder::give_group(const std::string& path) const {
  if (plan_.group < 0 || plan_.group == ::getegid() || (facts_of(parent_of(path)).st_mode & S_ISGID) != 0) return;
  const NameBeneath name(root(), path);
  [[maybe_unused]] const int refused =
      ::fchownat(name.folder(), name.last(), same_user, static_cast<gid_t>(plan_.group), AT_SYMLINK_NOFOLLOW);
}

Status TargetFolder::make_folder(const std::string& path, mode_t mode) {
  if (path.empty() || S_ISDIR(facts_of(path).st_mode)) return success();
  if (auto made = make_folder(parent_of(path)); !made) return made;
  const NameBeneath name(root(), path);
  const bool inherits = inherits_acl(parent_of(path), mode, 0777);
  mode = inherits ? 0777 : (mode & 0777) | S_IRWXU;
  if (::mkdirat(name.folder(), name.last(), mode) != 0) {
    const auto error = errno_error();
    return S_ISDIR(facts_of(path).st_mode) ? success() : error;
  }
  give_group(path);
  if (const auto given = facts_of(path).st_mode; !inherits && (given & 0777) != mode)
    ::fchmod(open_to_read(path).get(), (given & S_ISGID) | mode);
  unsynced_.insert(parent_of(path));
  return success();
}

Status TargetFolder::make_file(const std::string& path, const ManifestEntry& entry, const Blocks& blocks,
                               const std::string& model) {
  if (entry.kind == EntryKind::link) {
    const NameBeneath name(root(), path);
    if (::symlinkat(entry.target.c_str(), name.folder(), name.last()) != 0) return errno_error();
    return give_group(path), success();
  }
  const mode_t widest = (entry.mode & S_IXUSR) != 0 ? 0777 : 0666;
  const bool inherits = model.empty() && inherits_acl(parent_of(path), entry.mode, widest);
  const Fd file = open_beneath(root(), path, O_WRONLY | O_CREAT | O_EXCL, inherits ? widest : 0600);
  if (!file.valid()) return errno_error();
  model.empty() ? give_group(path) : copy_attributes(open_to_read(model).get(), file.get());
  if (!inherits) ::fchmod(file.get(), entry.mode & 0777);  // not every file system has modes
  if (auto written = write_blocks(file.get(), blocks, entry.has_holes); !written) return written;
  set_modified(file.get(), entry.modified_ns);
  return ::fsync(file.get()) == 0 ? success() : errno_error();
}

std::string TargetFolder::draft_name(const std::string& folder, const std::string& path) const {
  return (folder.empty() ? "" : folder + "/") + std::string(partial_prefix) + plan_.job + "-" +
         to_hex(chunk_hash(path)).substr(0, 32);
}

Status TargetFolder::rename(const std::string& from, const std::string& to, bool replaces) {
  unsynced_.insert({parent_of(from), parent_of(to)});
  if (rename_beneath(root(), from, to, replaces ? 0 : RENAME_NOREPLACE)) return success();
  // NFS lacks RENAME_NOREPLACE. link() also fails if the name is taken, so link and unlink instead.
  if (!replaces && errno != EEXIST && link_beneath(root(), from, to)) return unlink_beneath(root(), from), success();
  return errno == EEXIST ? refusal(ReasonCode::file_conflict) : errno_error();
}

Status TargetFolder::sync() {
  for (const auto& path : std::exchange(unsynced_, {})) {
    const Fd folder = open_to_read(path);
    if (folder.valid() && ::fsync(folder.get()) != 0 && errno != EINVAL) return errno_error();
  }
  return success();
}

}  // namespace hansa::staging
