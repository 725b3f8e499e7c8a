#include "src/files/files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "hansa/types/utf8.hpp"
#include "messages/inputs.hpp"
#include "src/files/buffer.hpp"

namespace hansa::staging {

std::string errno_text(int error) {
  return std::generic_category().message(error);
}

Error file_error(ReasonId failed, std::string_view path, int error) {
  Reason why(failed, {{"path", shown_path(path)}, {"error", errno_text(error)}});
  const bool full = error == ENOSPC || error == EDQUOT;
  if (full) why.add(ReasonCode::free_some_space);
  return make_error(full ? ErrorKind::overloaded : ErrorKind::internal, std::move(why));
}

Reason about_file(std::string_view path, Reason why) {
  return {ReasonCode::about_file, {{"path", shown_path(path)}, {"why", std::move(why)}}};
}

Reason without_path(const Reason& reason) {
  return reason.code == ReasonCode::about_file ? reason.within("why") : reason;
}

Result<Fd> open_folder(const std::string& path) {
  Fd fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd.valid()) return file_error(ReasonCode::folder_not_opened, path, errno);
  return fd;
}

Result<Fd> make_folder(const std::string& path) {
  if (auto existing = open_folder(path)) return existing;
  std::string part;
  for (const auto& piece : std::filesystem::path(path)) {
    part = part.empty() ? piece.string() : (std::filesystem::path(part) / piece).string();
    if (::mkdir(part.c_str(), 0700) != 0 && errno != EEXIST && errno != EROFS && errno != EISDIR) {
      return file_error(ReasonCode::folder_not_created, part, errno);
    }
  }
  return open_folder(path);
}

std::vector<std::string> names_in(int folder) {
  std::vector<std::string> names;
  const int fd = ::openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* listing = fd < 0 ? nullptr : ::fdopendir(fd);
  if (listing == nullptr) return names;
  while (const auto* item = ::readdir(listing)) {
    const std::string name = item->d_name;
    if (name != "." && name != "..") names.push_back(name);
  }
  ::closedir(listing);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());  // a name that was replaced meanwhile
  return names;
}

bool read_at(int fd, std::uint64_t offset, std::size_t size, std::string& out) {
  // `size` may be a limit far above what is there, and each page of the buffer costs time.
  if (struct stat facts{}; ::fstat(fd, &facts) == 0 && S_ISREG(facts.st_mode)) {
    const auto there = static_cast<std::uint64_t>(facts.st_size);
    size = std::min<std::uint64_t>(size, there - std::min(there, offset));
  }
  resize_to_fill(out, size);
  std::size_t filled = 0;
  while (filled < size) {
    const auto got = ::pread(fd, out.data() + filled, size - filled, static_cast<off_t>(offset + filled));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return out.clear(), false;
    if (got == 0) break;
    filled += static_cast<std::size_t>(got);
  }
  out.resize(filled);
  return true;
}

// What a disk can't read today it won't read tomorrow. A lack of descriptors or memory passes.
static Error read_error(const std::string& path, int error) {
  auto told = file_error(ReasonCode::path_not_read, path, error);
  if (error == EIO) told.kind = ErrorKind::corrupt;
  return told;
}

Result<std::string> read_file(const std::string& path, std::size_t bytes_max) {
  const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  struct stat facts {};
  if (!fd.valid() || ::fstat(fd.get(), &facts) != 0) {
    if (errno == ENOENT) return not_found({ReasonCode::path_missing, {{"path", in_quotes(path)}}});
    return read_error(path, errno);
  }
  if (!S_ISREG(facts.st_mode) || static_cast<std::uint64_t>(facts.st_size) > bytes_max) {
    return corrupt({ReasonCode::path_not_small_file, {{"path", in_quotes(path)}, {"most", bytes_max}}});
  }
  std::string bytes;
  if (!read_at(fd.get(), 0, static_cast<std::size_t>(facts.st_size), bytes)) return read_error(path, errno);
  return bytes;
}

std::string shown_path(std::string_view path, std::size_t bytes_max) {
  const auto whole = shown_as_utf8(path);
  std::string text;
  for (const char c : cut_to_bytes(whole, bytes_max)) {
    const auto byte = static_cast<unsigned char>(c);
    char escaped[5];
    if (byte >= 0x20 && byte != 0x7f) {
      text += c;
    } else {
      std::snprintf(escaped, sizeof escaped, "\\x%02x", byte);
      text += escaped;
    }
  }
  if (whole.size() <= bytes_max) return text;
  return text + "…";
}

std::string in_quotes(std::string_view path) {
  return "'" + shown_path(path) + "'";
}

}  // namespace hansa::staging
