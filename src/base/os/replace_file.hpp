// Replaces a file in one step: a draft is written beside it and renamed, so that nobody reads half of it.
//
// On failure, all functions return false with errno set. They need nothing but libc, so the wrapper uses them too.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "src/base/os/fd.hpp"

namespace hansa {

enum class Draft : std::uint8_t {
  // The draft is a new NAME.new. For a file with one writer: the next write removes what a crash left.
  fresh,
  // The draft is .tmp-PID-COUNT. For a file that several threads or processes may write at once.
  unique,
  // The draft overwrites NAME.new, which was reserved or left by the last write, so that it fits on a full disk.
  // If the folder is another user's, the file itself is overwritten.
  reserved,
};

struct ReplaceOptions {
  Draft draft = Draft::fresh;
  mode_t mode = 0600;
  bool ignores_umask = false;
  bool is_synced = false;  // fsync the file and its folder, so that both survive a power loss
};

inline std::string draft_name(const char* name, Draft draft) {
  static std::atomic<std::uint64_t> count{0};
  if (draft != Draft::unique) return std::string(name) + ".new";
  return ".tmp-" + std::to_string(::getpid()) + "-" + std::to_string(count++);
}

namespace replacing {

// Truncates the file at the current offset, to drop the rest of a longer earlier version.
inline bool end_here(int fd) {
  const auto size = ::lseek(fd, 0, SEEK_CUR);
  return ::lseek(fd, 0, SEEK_END) == size || ::ftruncate(fd, size) == 0;
}

template <class Fill>
bool write_draft(int fd, const ReplaceOptions& options, const Fill& fill) {
  if (options.ignores_umask) ::fchmod(fd, options.mode);  // not every file system has modes
  return fill(fd) && (options.draft != Draft::reserved || end_here(fd)) && (!options.is_synced || ::fsync(fd) == 0);
}

// Swaps the two files. Linux before 3.15 lacks renameat2(), so a link and two renames stand in, during which `name`
// always exists. The raw system call is used because glibc would turn ENOSYS into EINVAL.
inline bool exchange_with_draft(int folder, const char* draft, const char* name) {
  if (::syscall(SYS_renameat2, folder, draft, folder, name, RENAME_EXCHANGE) == 0) return true;
  if (errno != ENOSYS) return false;
  const auto kept = std::string(draft) + ".old";
  const bool is_replaced =
      ::linkat(folder, name, folder, kept.c_str(), 0) == 0 && ::renameat(folder, draft, folder, name) == 0;
  if (!is_replaced || ::renameat(folder, kept.c_str(), folder, draft) != 0) ::unlinkat(folder, kept.c_str(), 0);
  return is_replaced;
}

// With Draft::reserved the two files are swapped, so that the old version's disk space serves the next draft.
inline bool rename_draft(int folder, const char* draft, const char* name, const ReplaceOptions& options) {
  const bool keeps_room = options.draft == Draft::reserved && (options.mode & S_IWUSR) != 0;
  if (keeps_room && exchange_with_draft(folder, draft, name)) return true;
  return ::renameat(folder, draft, folder, name) == 0;
}

// `fill(fd)` writes the new content, and returns false on failure.
template <class Fill>
bool replace(int folder, const char* name, const ReplaceOptions& options, const Fill& fill) {
  constexpr int to_write = O_WRONLY | O_CLOEXEC | O_NOFOLLOW;
  const bool is_reserved = options.draft == Draft::reserved;
  const auto draft = draft_name(name, options.draft);
  if (options.draft == Draft::fresh) ::unlinkat(folder, draft.c_str(), 0);
  Fd file(::openat(folder, draft.c_str(), to_write | O_CREAT | (is_reserved ? 0 : O_EXCL), options.mode));
  if (!file.valid() && is_reserved && errno == EACCES) {
    file = Fd(::openat(folder, name, to_write));
    return file.valid() && write_draft(file.get(), options, fill);
  }
  if (!file.valid()) return false;
  if (write_draft(file.get(), options, fill) && rename_draft(folder, draft.c_str(), name, options))
    return !options.is_synced || ::fsync(folder) == 0;
  const int error = errno;
  if (!is_reserved) ::unlinkat(folder, draft.c_str(), 0);
  errno = error;
  return false;
}

template <class Fill>
bool replace(const std::string& path, const ReplaceOptions& options, const Fill& fill) {
  const auto name_at = path.rfind('/') + 1;  // npos + 1 is 0, for a path without a slash
  const int access = options.is_synced ? O_RDONLY : O_PATH;
  const Fd folder(::open((path.substr(0, name_at) + ".").c_str(), access | O_DIRECTORY | O_CLOEXEC));
  return folder.valid() && replace(folder.get(), path.c_str() + name_at, options, fill);
}

}  // namespace replacing

inline bool replace_file_at(int folder, const char* name, std::string_view bytes, const ReplaceOptions& options) {
  return replacing::replace(folder, name, options, [&](int fd) { return write_all(fd, bytes); });
}

inline bool replace_file(const std::string& path, std::string_view bytes, const ReplaceOptions& options) {
  return replacing::replace(path, options, [&](int fd) { return write_all(fd, bytes); });
}

inline bool replace_file_by_copy(const std::string& path, const std::string& original, const ReplaceOptions& options) {
  const Fd from(::open(original.c_str(), O_RDONLY | O_CLOEXEC));
  return from.valid() && replacing::replace(path, options, [&](int fd) {
           std::string piece(64u << 10, '\0');
           for (;;) {
             const auto count = ::read(from.get(), piece.data(), piece.size());
             if (count < 0 && errno == EINTR) continue;
             if (count <= 0) return count == 0;
             if (!write_all(fd, {piece.data(), static_cast<std::size_t>(count)})) return false;
           }
         });
}

}  // namespace hansa
