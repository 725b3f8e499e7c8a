#include "src/audit/audit_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace hansa::audit {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view ending = ".jsonl";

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

}  // namespace

std::string file_name(std::uint64_t first_line) {
  auto digits = std::to_string(first_line);
  return std::string(12 - std::min<std::size_t>(12, digits.size()), '0') + digits + std::string(ending);
}

std::vector<std::pair<std::uint64_t, std::string>> files_in(const std::string& folder) {
  std::vector<std::pair<std::uint64_t, std::string>> files;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    const auto name = entry.path().filename().string();
    std::uint64_t first = 0;
    const auto [end, bad] = std::from_chars(name.data(), name.data() + name.size(), first);
    if (bad == std::errc{} && std::string_view(end) == ending) files.emplace_back(first, entry.path().string());
  }
  std::sort(files.begin(), files.end());
  return files;
}

Result<AuditFile> AuditFile::begin(const std::string& folder, std::uint64_t first_line) {
  const auto path = folder + "/" + file_name(first_line);
  Fd fd(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!fd.valid()) return cannot("created", path);
  return AuditFile(std::move(fd), path, 0);
}

Result<AuditFile> AuditFile::open(const std::string& folder, Link& next, std::uint64_t& torn_bytes) {
  torn_bytes = 0;
  std::error_code ignored;
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) return cannot("created", folder);
  auto files = files_in(folder);
  // Begun and never written to: the book goes on in the one before it.
  while (files.size() > 1 && fs::file_size(files.back().second, ignored) == 0) {
    if (::unlink(files.back().second.c_str()) != 0) return cannot("removed", files.back().second);
    files.pop_back();
  }
  if (files.empty()) return begin(folder, next.number);
  const auto& path = files.back().second;
  Fd fd(::open(path.c_str(), O_RDWR | O_APPEND | O_CLOEXEC | O_NOFOLLOW));
  struct stat about {};
  if (!fd.valid() || ::fstat(fd.get(), &about) != 0) return cannot("opened", path);
  AuditFile file(std::move(fd), path, static_cast<std::uint64_t>(about.st_size));
  next.number = files.back().first;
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
  const auto read = read_line(line);
  if (!read) {
    return corrupt("the last line of the audit file " + path_ + " is invalid (" + read.error().text +
                   "); move the folder away to start a new audit log, and keep the old one");
  }
  next = {.number = read->link.number + 1, .before = hash_of(line)};
  return success();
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

std::vector<std::string> last_lines(const std::string& folder, std::int64_t bytes) {
  std::vector<std::string> all;
  const auto files = files_in(folder);
  for (auto each = files.rbegin(); each != files.rend() && bytes > 0; ++each) {
    std::ifstream file(each->second, std::ios::ate);
    bytes -= file.tellg();
    file.seekg(std::max<std::int64_t>(0, -bytes));
    std::string line;
    if (bytes < 0) std::getline(file, line);
    std::vector<std::string> lines;
    while (std::getline(file, line) && !file.eof()) lines.push_back(line);
    all.insert(all.end(), lines.rbegin(), lines.rend());
  }
  return all;
}

}  // namespace hansa::audit
