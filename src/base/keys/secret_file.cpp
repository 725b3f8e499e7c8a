#include "src/base/keys/secret_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "messages/site_files.hpp"
#include "src/base/os/fd.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/base/text/split.hpp"

namespace hansa {
namespace {

Error cannot(ReasonId what, const std::string& path) {
  return internal_error({what, {{"path", path}, {"error", std::strerror(errno)}}});
}

Status check_private(int fd, const std::string& path) {
  struct stat about {};
  if (::fstat(fd, &about) != 0) return cannot(ReasonCode::site_file_not_examined, path);
  if (!S_ISREG(about.st_mode)) return refusal({ReasonCode::secret_not_regular, {{"path", path}}});
  if ((about.st_mode & 077) == 0) return success();
  std::array<char, 8> mode{};
  std::snprintf(mode.data(), mode.size(), "%04o", static_cast<unsigned>(about.st_mode & 07777));
  return refusal({ReasonCode::secret_exposed, {{"path", path}, {"mode", mode.data()}}});
}

// Without what an editor or a paste adds: a byte order mark, blanks and CR.
std::string first_line_of_secret(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  return std::string(trimmed(text.substr(0, text.find_first_of("\r\n"))));
}

}  // namespace

Status write_secret_file(const std::string& path, std::string_view text) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file.valid()) {
    if (errno == EEXIST) return refusal({ReasonCode::secret_exists, {{"path", path}}});
    return cannot(ReasonCode::site_file_not_created, path);
  }
  const bool is_written = ::fchmod(file.get(), 0600) == 0 && write_all(file.get(), text) && ::fsync(file.get()) == 0;
  if (is_written && sync_folder_of(path)) return success();
  auto error = cannot(ReasonCode::site_file_not_written, path);
  ::unlink(path.c_str());  // it reads as a good one until the machine starts again, and may be gone then
  return error;
}

Result<std::string> read_secret_file(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) {
    if (errno == ENOENT) return not_found({ReasonCode::secret_missing, {{"path", path}}});
    return cannot(ReasonCode::site_file_not_opened, path);
  }
  if (auto status = check_private(file.get(), path); !status) return status.error();
  std::array<char, 512> buffer{};
  const auto size = ::read(file.get(), buffer.data(), buffer.size());
  if (size < 0) return cannot(ReasonCode::site_file_not_read, path);
  return first_line_of_secret({buffer.data(), static_cast<std::size_t>(size)});
}

}  // namespace hansa
