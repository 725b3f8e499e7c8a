#include "src/node/shim/limits/folder_copy.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "src/base/os/file_identity.hpp"
#include "src/base/os/input_mark.hpp"
#include "src/base/os/sparse_file.hpp"
#include "src/node/run/disk_use.hpp"

namespace hansa {
namespace {

// The file's identity, with slashes replaced so that it can serve as a file name.
std::string identity_at(const std::string& path) {
  auto identity = file_identity(Fd(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)).get());
  std::ranges::replace(identity, '/', '-');
  return identity;
}

bool is_untouched(const struct stat& was, const struct stat& now) {
  return was.st_ino == now.st_ino && was.st_size == now.st_size && was.st_mode == now.st_mode &&
         is_same_time(was.st_mtim, now.st_mtim) && is_same_time(was.st_ctim, now.st_ctim);
}

// Whether the file can be copied over its original in one piece. If it had holes, the old data would show in them.
bool is_small_and_dense(const std::string& path, const struct stat& facts) {
  return facts.st_size <= copy_piece_bytes &&
         ::lseek(Fd(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC)).get(), 0, SEEK_HOLE) == facts.st_size;
}

// An overlay's sign of a deleted file. A guest can make no device file itself.
bool is_whiteout(const struct stat& facts) {
  return S_ISCHR(facts.st_mode) && facts.st_rdev == 0;
}

bool copy_special_file(const std::string& from, const std::string& to, const struct stat& facts) {
  if (!S_ISLNK(facts.st_mode)) return ::mknod(to.c_str(), facts.st_mode, 0) == 0;
  std::error_code error;
  return ::symlink(std::filesystem::read_symlink(from, error).c_str(), to.c_str()) == 0;
}

bool copy_input_mark(int from, int to) {
  const auto mark = attribute_of(from, input_mark);
  return mark && (mark->empty() || set_input_mark(to, *mark));
}

}  // namespace

std::optional<std::vector<std::string>> entry_names(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error))
    names.push_back(entry->path().filename().string().insert(0, 1, '/'));
  return error ? std::nullopt : std::optional(std::move(names));
}

bool is_same_time(const timespec& one, const timespec& other) {
  return one.tv_sec == other.tv_sec && one.tv_nsec == other.tv_nsec;
}

bool FolderCopy::copy_in(const std::string& original, const std::string& copy, Owner owner) {
  if (!add(original, copy, owner)) return false;
  note_copies(original, copy);
  return true;
}

bool FolderCopy::add(const std::string& from, const std::string& to, Owner owner) {
  owner_ = owner;
  first_names_.clear();
  const bool is_whole = copy_tree(from, to);
  owner_.reset();
  first_names_.clear();
  return is_whole;
}

void FolderCopy::note_copies(const std::string& original, const std::string& copy) {
  struct stat facts {};
  if (::lstat(copy.c_str(), &facts) != 0) return;
  if (S_ISREG(facts.st_mode)) copies_[original] = {identity_at(copy), facts};
  if (!S_ISDIR(facts.st_mode)) return;
  for (const auto& name : entry_names(copy).value_or(std::vector<std::string>{}))
    note_copies(original + name, copy + name);
}

void FolderCopy::drop_changed(const std::string& original, const std::string& copy) {
  ::mkdir(spare_.c_str(), 0700);
  drop_entry(original, copy);
}

// Pass an empty `copy` when the job deleted a parent folder, or replaced it with a file.
void FolderCopy::drop_entry(const std::string& original, const std::string& copy) {
  struct stat was {};
  struct stat now {};
  ::lstat(original.c_str(), &was);
  const bool is_of_same_kind = ::lstat(copy.c_str(), &now) == 0 && (was.st_mode & S_IFMT) == (now.st_mode & S_IFMT);
  if (S_ISDIR(was.st_mode)) {
    for (const auto& name : entry_names(original).value_or(std::vector<std::string>{}))
      drop_entry(original + name, is_of_same_kind ? copy + name : "");
    if (!is_of_same_kind) ::rmdir(original.c_str());
    return;
  }
  const auto noted = copies_.find(original);
  const bool is_noted = noted != copies_.end();
  if (is_of_same_kind && S_ISREG(was.st_mode) &&
      (is_noted ? is_untouched(noted->second.facts, now) : is_same_time(was.st_mtim, now.st_mtim))) {
    unchanged_.insert(original);
    return;
  }
  // Overwriting is far cheaper than freeing a file's blocks and taking new ones.
  if (is_noted && is_of_same_kind && was.st_nlink == 1 && now.st_nlink == 1 && is_small_and_dense(copy, now) &&
      identity_at(copy) == noted->second.identity)
    return;
  if (is_noted && ::rename(original.c_str(), (spare_ + "/" + noted->second.identity).c_str()) == 0) has_spares_ = true;
  ::unlink(original.c_str());
}

bool FolderCopy::copy_back(const std::string& copy, const std::string& original) {
  const bool is_whole = copy_tree(copy, original);
  std::error_code ignored;
  std::filesystem::remove_all(spare_, ignored);
  return is_whole;
}

bool FolderCopy::copy_tree(const std::string& from, const std::string& to) {
  const bool is_whole = copy_entry(from, to);
  lacked_room_ = lacked_room_ || (!is_whole && (errno == ENOSPC || errno == EDQUOT));
  return is_whole;
}

// Skips a path that is too long for the kernel: it could not be sent as a result either.
bool FolderCopy::copy_entry(const std::string& from, const std::string& to) {
  struct stat facts {};
  if (::lstat(from.c_str(), &facts) != 0) return errno == ENOENT || errno == ENAMETOOLONG;
  if (S_ISREG(facts.st_mode)) return unchanged_.contains(to) || copy_file(from, to, facts);
  if (is_whiteout(facts)) return true;
  if (!S_ISDIR(facts.st_mode)) return copy_special_file(from, to, facts) ? take_attributes(to, facts) : errno == EEXIST;
  ::unlink(to.c_str());  // never through a link
  if (::mkdir(to.c_str(), 0700) != 0 && errno != EEXIST) return false;
  const auto names = entry_names(from);
  return names && std::ranges::all_of(*names, [&](const auto& name) { return copy_entry(from + name, to + name); }) &&
         take_attributes(to, facts);
}

bool FolderCopy::copy_file(const std::string& from, const std::string& to, const struct stat& facts) {
  if (facts.st_nlink > 1) {
    const auto [first, is_first] = first_names_.try_emplace(facts.st_ino, to);
    if (!is_first) return ::link(first->second.c_str(), to.c_str()) == 0 || errno == EEXIST;
  }
  if (has_spares_) {
    const auto original = spare_ + "/" + identity_at(from);
    // Truncate and close the original before filling it: ext4 flushes a truncated file's data at its next close.
    if (Fd(::open(original.c_str(), O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC)).valid())
      ::rename(original.c_str(), to.c_str());
  }
  const Fd source(::open(from.c_str(), (owner_ ? O_RDONLY : O_RDWR) | O_NOFOLLOW | O_CLOEXEC));
  const Fd target(::open(to.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  const auto arrived = [&](off_t at, off_t bytes) {
    if (!owner_ && space_at(to).free_bytes < reserve_bytes_ + 2 * copy_piece_bytes) give_up(source.get(), at, bytes);
  };
  return source.valid() && target.valid() && copy_sparse_file(source.get(), target.get(), arrived) &&
         copy_input_mark(source.get(), target.get()) && take_attributes(target.get(), facts);
}

// Frees a copied range on the guest's disk. The loop file shrinks only when ext4 commits, so this syncs now and then.
void FolderCopy::give_up(int file, off_t at, off_t bytes) {
  constexpr off_t block = 4096;  // punch whole blocks: a partial one keeps zeros, which a retry would copy back
  ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, (bytes + block - 1) / block * block);
  given_up_bytes_ += bytes;
  if (given_up_bytes_ < copy_piece_bytes) return;
  given_up_bytes_ = 0;
  ::fsync(file);
}

bool FolderCopy::take_attributes(int file, const struct stat& facts) const {
  const auto [user, group] = owner_.value_or(Owner{facts.st_uid, facts.st_gid});
  const timespec times[] = {facts.st_atim, facts.st_mtim};
  return ::fchown(file, user, group) == 0 && ::fchmod(file, facts.st_mode & ALLPERMS) == 0 &&
         ::futimens(file, times) == 0;
}

bool FolderCopy::take_attributes(const std::string& path, const struct stat& facts) const {
  const auto [user, group] = owner_.value_or(Owner{facts.st_uid, facts.st_gid});
  const timespec times[] = {facts.st_atim, facts.st_mtim};
  return ::lchown(path.c_str(), user, group) == 0 &&
         (S_ISLNK(facts.st_mode) || ::chmod(path.c_str(), facts.st_mode & ALLPERMS) == 0) &&
         ::utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace hansa
