#include "src/site/store/journal_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "src/base/os/fd.hpp"
#include "src/base/os/sync_folder.hpp"

namespace hansa {

namespace {

constexpr std::string_view sqlite_mark{"SQLite format 3\0", 16};
constexpr std::size_t application_id_offset = 68;

using Header = std::array<unsigned char, 100>;

Error useless(const std::filesystem::path& file, const std::string& why) {
  return corrupt("cannot use " + file.string() + " as a journal: " + why +
                 "; restore a copy of the state folder, or give the daemon another folder");
}

std::uint32_t application_id(const Header& header) {
  std::uint32_t id = 0;
  for (std::size_t i = 0; i < 4; ++i) id = id << 8 | header[application_id_offset + i];
  return id;
}

Result<JournalFile> judge(const std::filesystem::path& file, const Header& header, std::size_t size) {
  if (std::memcmp(header.data(), sqlite_mark.data(), std::min(size, sqlite_mark.size())) != 0)
    return useless(file, "it is not a database, or its beginning was overwritten");
  if (size < header.size()) return useless(file, "it is cut short");
  if (application_id(header) != journal_application_id) return useless(file, "it is some other program's database");
  return JournalFile::ours;
}

// Only a crash before the first commit leaves no journal behind, and then there is no log either.
Result<JournalFile> absent(const std::filesystem::path& file) {
  if (has_log(file))
    return useless(file, "it is empty or gone, but its log " + file.filename().string() + "-wal is there");
  return JournalFile::absent;
}

// SQLite keeps what a commit replaces beside the database until it is done. Where that was nothing, it takes the commit
// back when the database is next read.
bool first_commit_was_cut_off(const std::filesystem::path& file) {
  constexpr std::array<unsigned char, 8> mark{0xd9, 0xd5, 0x05, 0xf9, 0x20, 0xa1, 0x63, 0xd7};
  constexpr std::size_t pages_before = 16;
  std::array<unsigned char, 20> header{};
  const Fd opened(open((file.string() + "-journal").c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.valid() || read(opened.get(), header.data(), header.size()) != std::ssize(header)) return false;
  return std::equal(mark.begin(), mark.end(), header.begin()) &&
         std::all_of(header.begin() + pages_before, header.end(), [](auto byte) { return byte == 0; });
}

bool write_zeros(const Fd& file, std::uint64_t offset, std::uint64_t end) {
  const std::vector<char> zeros(1u << 16);
  while (offset < end) {
    const auto written = pwrite(file.get(), zeros.data(), std::min<std::uint64_t>(zeros.size(), end - offset),
                                static_cast<off_t>(offset));
    if (written <= 0) return false;
    offset += static_cast<std::uint64_t>(written);
  }
  return true;
}

}  // namespace

bool has_log(const std::filesystem::path& file) {
  std::error_code missing;
  return std::filesystem::file_size(file.string() + "-wal", missing) > 0 && !missing;
}

Result<JournalFile> inspect_journal(const std::filesystem::path& file) {
  const Fd opened(open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.valid() && errno == ENOENT) return absent(file);
  Header header{};
  const auto size = !opened.valid() ? -1 : read(opened.get(), header.data(), header.size());
  if (size < 0) return internal_error("cannot read the journal " + file.string() + ": " + std::strerror(errno));
  if (size == 0 || first_commit_was_cut_off(file)) return absent(file);
  return judge(file, header, static_cast<std::size_t>(size));
}

Status create_journal_file(const std::filesystem::path& file) {
  const Fd created(open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (created.valid()) return success();
  return internal_error("cannot create the journal " + file.string() + ": " + std::strerror(errno));
}

Status extend_log(const std::filesystem::path& file, std::uint64_t bytes) {
  const Fd log(open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  struct stat status {};
  if (!log.valid() || fstat(log.get(), &status) != 0)
    return internal_error("cannot open the journal's log " + file.string() + ": " + std::strerror(errno));
  // Without room for it the log just stays shorter: slower, not wrong.
  write_zeros(log, static_cast<std::uint64_t>(status.st_size), bytes);
  if (fdatasync(log.get()) == 0 && sync_folder_of(file.string())) return success();
  const int error = errno;
  // It is not known how much of it is on disk. Short again, it is written anew at the next start.
  [[maybe_unused]] const int cut = ftruncate(log.get(), status.st_size);
  return internal_error("cannot sync the journal's log " + file.string() + ": " + std::strerror(error) +
                        "; check the disk, and start the daemon again");
}

bool blank_log(const std::filesystem::path& file, std::uint64_t from, std::uint64_t to) {
  const Fd log(open(file.c_str(), O_WRONLY | O_CLOEXEC));
  return log.valid() && write_zeros(log, from, to) && fdatasync(log.get()) == 0;
}

}  // namespace hansa
