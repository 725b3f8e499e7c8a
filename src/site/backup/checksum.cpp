#include "src/site/backup/checksum.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "messages/site_files.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/files/files.hpp"

namespace hansa {
namespace {

std::string checksum_line(int file, std::uint64_t size) {
  constexpr std::uint64_t piece_bytes = 1u << 20;
  std::string hashes;
  for (std::uint64_t at = 0; at < size; at += piece_bytes) {
    std::string piece;
    if (!staging::read_at(file, at, std::min(piece_bytes, size - at), piece)) return "";
    hashes += to_hex(content_hash(piece));
  }
  return "\nhansa-backup-sum-1 " + to_hex(content_hash(hashes)) + "\n";
}

std::uint64_t seek_end(const Fd& file) {
  return static_cast<std::uint64_t>(std::max<off_t>(0, ::lseek(file.get(), 0, SEEK_END)));
}

}  // namespace

Status append_checksum(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  const auto line = checksum_line(file.get(), seek_end(file));
  if (!line.empty() && write_all(file.get(), line) && ::fsync(file.get()) == 0) return success();
  return staging::file_error(ReasonCode::path_not_written, path, errno);
}

Status check_checksum(const std::string& path) {
  constexpr std::uint64_t page_bytes_min = 512;
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto size = seek_end(file);
  const auto rest = size % page_bytes_min;
  std::string line;
  if (rest == 0 ||
      (staging::read_at(file.get(), size - rest, rest, line) && line == checksum_line(file.get(), size - rest)))
    return success();
  return corrupt({ReasonCode::backup_damaged, {{"path", path}}});
}

}  // namespace hansa
