#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <ctime>
#include <filesystem>
#include <map>
#include <mutex>

#include "messages/inputs.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/store/disk.hpp"

namespace hansa::staging {
namespace {

Fd open_or_make(const std::string& folder) {
  Fd fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.valid() || errno != ENOENT) return fd;
  ::mkdir(folder.c_str(), 0700);  // a failure shows in the open() below
  return Fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

bool is_marked(mode_t mode) {
  return (mode & S_IWUSR) == 0;
}

// When the entry was created: a file's ctime, or a folder's birth time. 0 if unknown, or if the file is marked synced.
std::int64_t named_at(int folder, const std::string& name) {
  struct statx facts {};
  if (::statx(folder, name.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS | STATX_BTIME, &facts) != 0) return 0;
  const bool is_folder = S_ISDIR(facts.stx_mode);
  if (is_folder ? (facts.stx_mask & STATX_BTIME) == 0 : is_marked(facts.stx_mode)) return 0;
  const auto& time = is_folder ? facts.stx_btime : facts.stx_ctime;
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

class LocalDisk final : public Disk {
 public:
  Status make_folder(const std::string& path) override {
    const auto made = staging::make_folder(path);
    if (!made.ok()) return made.error();
    return sync_folder_of(path) ? success() : Status(file_error(ReasonCode::name_not_synced, path, errno));
  }

  std::vector<File> files_in(const std::string& folder) override {
    std::vector<File> files;
    const Fd fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    for (auto& name : names_in(fd.get())) {
      struct stat facts {};
      if (::fstatat(fd.get(), name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISREG(facts.st_mode)) continue;
      files.push_back({std::move(name), static_cast<std::uint64_t>(facts.st_size), is_marked(facts.st_mode)});
    }
    return files;
  }

  Result<std::string> read(const std::string& path, std::size_t bytes_max) override {
    return read_file(path, bytes_max);
  }

  Status write(const std::string& path, std::string_view bytes) override {
    const auto parent = parent_of(path);
    const Fd folder = open_or_make(parent);
    if (!folder.valid()) return file_error(ReasonCode::path_not_entered, parent, errno);
    const auto name = path.substr(parent.size() + 1);
    if (replace_file_at(folder.get(), name.c_str(), bytes, {.draft = Draft::unique})) return success();
    return file_error(ReasonCode::path_not_written, name, errno);
  }

  void remove(const std::string& path) override { ::unlink(path.c_str()); }

  std::optional<std::uint64_t> free_bytes(const std::string& folder) override {
    struct statvfs space {};
    if (::statvfs(folder.c_str(), &space) != 0) return std::nullopt;
    return std::uint64_t{space.f_bavail} * space.f_frsize;
  }

  void start_sync(const std::string& path) override {
    const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (fd.valid()) ::sync_file_range(fd.get(), 0, 0, SYNC_FILE_RANGE_WRITE);  // fsync() reports its errors later
  }

  Status sync(const std::string& path) override {
    const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (!fd.valid() && errno == ENOENT) return not_found({ReasonCode::path_missing, {{"path", in_quotes(path)}}});
    if (!fd.valid()) return file_error(ReasonCode::path_not_synced, path, errno);
    struct stat facts {};
    if (::fstat(fd.get(), &facts) != 0) return file_error(ReasonCode::path_not_synced, path, errno);
    const auto begin = file_time();
    if (::fsync(fd.get()) == 0) {
      if (S_ISDIR(facts.st_mode)) note_sync(path, begin);
      return success();
    }
    const auto error = make_error(ErrorKind::corrupt, reason_of(file_error(ReasonCode::path_not_synced, path, errno)));
    S_ISDIR(facts.st_mode) ? remove_unsynced(fd.get(), path) : remove(path);
    return error;
  }

  void mark_synced(const std::string& path) override { ::chmod(path.c_str(), S_IRUSR); }

 private:
  // The current time on the coarse clock that the kernel uses for file timestamps.
  static std::int64_t file_time() {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
    return now.tv_sec * 1'000'000'000 + now.tv_nsec;
  }

  void note_sync(const std::string& folder, std::int64_t begin) {
    const std::lock_guard lock(mutex_);
    synced_[folder] = begin;
  }

  void remove_unsynced(int folder, const std::string& path) {
    const std::lock_guard lock(mutex_);
    const auto found = synced_.find(path);
    const auto since = found == synced_.end() ? started_ : found->second;
    for (const auto& name : names_in(folder)) {
      std::error_code ignored;
      if (named_at(folder, name) > since) std::filesystem::remove_all(path + '/' + name, ignored);
    }
  }

  const std::int64_t started_ = file_time();
  std::mutex mutex_;
  std::map<std::string, std::int64_t> synced_;  // by folder: when its last successful sync began
};

}  // namespace

Disk& local_disk() {
  static LocalDisk disk;
  return disk;
}

}  // namespace hansa::staging
