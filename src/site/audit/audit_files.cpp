#include "src/site/audit/audit_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "src/site/audit/audit_folder.hpp"

namespace hansa::audit {
namespace {

Error cannot(const char* what, const std::string& path) {
  return internal_error(std::string("the audit file ") + path + " can't be " + what + ": " + std::strerror(errno));
}

std::string tail_of(int fd, std::uint64_t size) {
  const auto length = std::min<std::uint64_t>(size, 2 * line_bytes_max);
  std::string tail(length, '\0');
  const auto read = ::pread(fd, tail.data(), length, static_cast<off_t>(size - length));
  tail.resize(read > 0 ? static_cast<std::size_t>(read) : 0);
  return tail;
}

Status go_on_behind(std::string_view line, const std::string& path, Link& next) {
  const auto read = read_line(line);
  if (!read) {
    return corrupt("the last line of the audit file " + path + " is invalid (" + read.error().text +
                   "); move the folder away to start a new audit log, and keep the old one");
  }
  next = {.number = read->link.number + 1, .before = hash_of(line)};
  return success();
}

}  // namespace

// An empty file of that name is left by logrotate, or by a crash.
Result<AuditFile> AuditFile::begin(const std::string& folder, std::uint64_t first_line) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return cannot("created", folder);
  const auto path = folder + "/" + file_name(first_line);
  Fd fd(::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600));
  struct stat about {};
  if (!fd.valid() || ::fstat(fd.get(), &about) != 0) return cannot("created", path);
  errno = EEXIST;
  if (about.st_size > 0) return cannot("created", path);
  return AuditFile(std::move(fd), path, 0);
}

Result<AuditFile> AuditFile::open(const std::string& folder, Link& next, std::uint64_t& torn_bytes) {
  torn_bytes = 0;
  const auto files = files_in(folder);
  if (files.empty()) return begin(folder, next.number);
  const auto& path = files.back().path;
  if (files.back().is_rotated) {
    if (auto status = go_on_behind(last_line(folder), path, next); !status) return status.error();
    return begin(folder, next.number);
  }
  Fd fd(::open(path.c_str(), O_RDWR | O_APPEND | O_CLOEXEC | O_NOFOLLOW));
  struct stat about {};
  if (!fd.valid() || ::fstat(fd.get(), &about) != 0) return cannot("opened", path);
  AuditFile file(std::move(fd), path, static_cast<std::uint64_t>(about.st_size));
  next.number = files.back().first_line;
  if (auto status = file.take_up(next, torn_bytes); !status) return status.error();
  return file;
}

// Goes on behind the last whole line.
Status AuditFile::take_up(Link& next, std::uint64_t& torn_bytes) {
  auto tail = tail_of(fd_.get(), size_);
  const auto end = tail.rfind('\n');
  torn_bytes = end == std::string::npos ? tail.size() : tail.size() - end - 1;
  if (torn_bytes > 0) {
    size_ -= torn_bytes;
    if (::ftruncate(fd_.get(), static_cast<off_t>(size_)) != 0)
      return cannot("truncated to its last complete line", path_);
  }
  if (size_ == 0) return success();
  tail.resize(end);
  const auto line = std::string_view(tail).substr(tail.rfind('\n') == std::string::npos ? 0 : tail.rfind('\n') + 1);
  return go_on_behind(line, path_, next);
}

// After a failed sync the kernel takes the lines for written, and they are lost: they have to be written anew.
Status AuditFile::append(std::string_view lines) {
  const bool is_written = write_all(fd_.get(), lines);
  if (is_written && ::fdatasync(fd_.get()) == 0) {
    size_ += lines.size();
    return success();
  }
  const auto error = cannot(is_written ? "synced to disk" : "written", path_);
  [[maybe_unused]] const int cut = ::ftruncate(fd_.get(), static_cast<off_t>(size_));
  return error;
}

bool AuditFile::is_in_place() const {
  struct stat opened {};
  struct stat named {};
  return ::fstat(fd_.get(), &opened) == 0 && ::stat(path_.c_str(), &named) == 0 && named.st_dev == opened.st_dev &&
         named.st_ino == opened.st_ino && static_cast<std::uint64_t>(opened.st_size) >= size_;
}

}  // namespace hansa::audit
