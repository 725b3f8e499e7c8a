// The side of file_sync.hpp that gets the files.
#include <endian.h>
#include <fcntl.h>
#include <sys/statvfs.h>

#include <climits>
#include <cstring>
#include <set>

#include "src/files/files.hpp"
#include "src/node/pod_link/file_entry.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/folder_entries.hpp"

namespace hansa::kubernetes {
namespace {

constexpr std::size_t depth_max = 256;
constexpr std::size_t listed_bytes_max = 256u << 20;  // of the folders that are open at one time
constexpr std::size_t files_per_request = 1'000;
constexpr std::size_t single_syncs_max = 64;  // beyond them, one sync of the file system is quicker

bool is_one_name(const std::string& name) {
  return !name.empty() && name.size() <= NAME_MAX && name != "." && name != ".." &&
         name.find_first_of(std::string("/\0", 2)) == name.npos;
}

Error connection_broke() {
  return unreachable("the connection broke");
}

class FolderPull {
 public:
  FolderPull(Channel& channel, const std::string& root, const PullOptions& options)
      : channel_(channel), root_(root), options_(options) {}

  Status pull_all(int target) {
    auto pulled = pull(target, "", 0);
    if (pulled && syncs_ > single_syncs_max && ::syncfs(target) != 0) return not_written(".");
    return pulled;
  }

 private:
  static Error not_written(const std::string& name) {
    return staging::file_error(ReasonCode::path_not_written, name, errno);
  }

  FieldText request_for(const std::string& path) const {
    FieldText request;
    request.add("root", root_);
    request.add("folder", path);
    return request;
  }

  bool sync(int file) { return !options_.is_synced || ++syncs_ > single_syncs_max || ::fsync(file) == 0; }

  struct Page {
    std::vector<FileEntry> entries;
    bool has_more = false;
  };

  // Gets a folder's entries, in pages only with `only_newer`: deleting needs all names. Older agents never send pages.
  Result<Page> list(const std::string& path) {
    Page page;
    auto& entries = page.entries;
    auto request = request_for(path);
    request.add("in_pages", options_.only_newer);
    if (!channel_.send(request.text())) return connection_broke();
    while (const auto batch = channel_.receive_fields()) {
      if (batch->text().empty()) return page;
      page.has_more = options_.only_newer && batch->number("more") != 0;
      if ((listed_bytes_ += batch->text().size()) > listed_bytes_max) return overloaded("a folder has too many files");
      for (auto& text : batch->all("entry")) {
        if (!is_one_name(entries.emplace_back(FileEntry::from(std::move(text))).name)) return connection_broke();
      }
    }
    return connection_broke();
  }

  Status pull(int folder, const std::string& path, std::size_t depth) {
    bool has_entries = false;
    for (bool has_more = true; has_more;) {
      const auto listed_before = listed_bytes_;
      const auto page = list(path);
      if (!page) return page.error();
      if (!options_.only_newer) remove_others(folder, page->entries);
      if (auto taken = take(folder, path, page->entries, depth); !taken) return taken;
      listed_bytes_ = listed_before;
      has_more = page->has_more;
      has_entries = has_entries || !page->entries.empty();
    }
    return !has_entries || sync(folder) ? success() : not_written(path);
  }

  Status take(int folder, const std::string& path, const std::vector<FileEntry>& entries, std::size_t depth) {
    std::vector<std::string> files;
    for (const auto& entry : entries) {
      if (entry.need == FileEntry::never || (!S_ISDIR(entry.mode) && !is_wanted(folder, entry))) continue;
      if (S_ISREG(entry.mode)) {
        files.push_back(entry.name);
      } else if (auto made = S_ISDIR(entry.mode) ? descend(folder, path, entry, depth) : make_special(folder, entry);
                 !made) {
        return made;
      }
    }
    return fetch(folder, path, files);
  }

  void remove_others(int folder, const std::vector<FileEntry>& entries) const {
    std::set<std::string_view> kept;
    for (const auto& entry : entries) {
      if (entry.need != FileEntry::never || !options_.drops_unselected) kept.insert(entry.name);
    }
    for (const auto& name : staging::names_in(folder)) {
      if (!kept.contains(name)) remove_entry(folder, name);
    }
  }

  bool is_wanted(int folder, const FileEntry& entry) const {
    struct stat facts {};
    if (::fstatat(folder, entry.name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) return true;
    if (S_ISLNK(facts.st_mode) && S_ISLNK(entry.mode)) {
      std::string target(PATH_MAX, '\0');
      target.resize(std::max<ssize_t>(0, ::readlinkat(folder, entry.name.c_str(), target.data(), target.size())));
      if (target == entry.target) return false;
    }
    const auto modified = nanoseconds_of(facts.st_mtim);
    if (options_.only_newer) return entry.modified > modified && !S_ISDIR(facts.st_mode);
    constexpr mode_t compared = S_IFMT | 0777;
    return !S_ISREG(entry.mode) || entry.need == FileEntry::always || entry.modified != modified ||
           entry.size != facts.st_size || (entry.mode & compared) != (facts.st_mode & compared);
  }

  // Skips folders nested beyond PATH_MAX or `depth_max`: no backend returns results from that deep.
  Status descend(int parent, const std::string& parent_path, const FileEntry& entry, std::size_t depth) {
    const auto path = parent_path.empty() ? entry.name : parent_path + "/" + entry.name;
    if (path == options_.kept_folder) return success();
    Fd folder = enter_folder(parent, entry.name);
    if (!folder.valid()) {
      ::unlinkat(parent, entry.name.c_str(), 0);
      ::mkdirat(parent, entry.name.c_str(), 0700);
      folder = enter_folder(parent, entry.name);
    }
    if (!folder.valid()) return not_written(path);
    auto pulled = depth < depth_max && path.size() < PATH_MAX ? pull(folder.get(), path, depth + 1) : success();
    set_mode_and_time(folder.get(), entry);
    return pulled;
  }

  // Creates a symbolic link, or a FIFO for any special file. The user is later told that the FIFO can't be sent.
  static Status make_special(int folder, const FileEntry& entry) {
    remove_entry(folder, entry.name);
    const bool is_made = S_ISLNK(entry.mode) ? ::symlinkat(entry.target.c_str(), folder, entry.name.c_str()) == 0
                                             : ::mkfifoat(folder, entry.name.c_str(), 0600) == 0;
    return is_made || errno == ENOENT || errno == EEXIST ? success() : not_written(entry.name);
  }

  Status fetch(int folder, const std::string& path, const std::vector<std::string>& files) {
    for (std::size_t first = 0; first < files.size(); first += files_per_request) {
      const auto end = std::min(files.size(), first + files_per_request);
      auto request = request_for(path);
      for (auto i = first; i < end; ++i) request.add("file", files[i]);
      if (!channel_.send(request.text())) return connection_broke();
      for (auto i = first; i < end; ++i) {
        auto received = receive_file(folder, files[i]);
        if (received) continue;
        ::unlinkat(folder, draft_.c_str(), 0);
        return received;
      }
    }
    return success();
  }

  Status receive_file(int folder, const std::string& name) {
    const auto head = channel_.receive();
    if (!head) return connection_broke();
    if (head->empty()) return success();  // the file was deleted after it was listed
    const auto entry = FileEntry::from(std::string(*head));
    const Fd file(::openat(folder, draft_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!file.valid() || ::ftruncate(file.get(), entry.size) != 0) return not_written(name);
    if (auto filled = receive_pieces(file.get(), name); !filled) return filled;
    set_mode_and_time(file.get(), entry);
    if (!sync(file.get())) return not_written(name);
    const auto take_name = [&] { return ::renameat(folder, draft_.c_str(), folder, name.c_str()) == 0; };
    if (take_name()) return success();
    remove_entry(folder, name);
    return take_name() ? success() : not_written(name);
  }

  Status receive_pieces(int file, const std::string& name) {
    while (auto piece = channel_.receive()) {
      std::uint64_t offset = 0;
      if (piece->size() < sizeof offset) return success();
      std::memcpy(&offset, piece->data(), sizeof offset);
      piece->remove_prefix(sizeof offset);
      if (!has_room(file, options_.free_bytes_min) ||
          ::lseek(file, static_cast<off_t>(le64toh(offset)), SEEK_SET) < 0 || !write_all(file, *piece))
        return not_written(name);
    }
    return connection_broke();
  }

  Channel& channel_;
  const std::string& root_;
  const PullOptions& options_;
  const std::string draft_ = ".hansa-part-" + random_name();
  std::size_t listed_bytes_ = 0;
  std::size_t syncs_ = 0;
};

}  // namespace

bool has_room(int file, std::uint64_t free_bytes_min) {
  struct statvfs disk {};
  if (free_bytes_min == 0 || ::fstatvfs(file, &disk) != 0 || disk.f_bavail * disk.f_frsize >= free_bytes_min)
    return true;
  errno = ENOSPC;
  return false;
}

Status pull_folder(Channel& channel, const std::string& root, const std::string& target, const PullOptions& options) {
  const auto folder = staging::make_folder(target);
  if (!folder) return folder.error();
  return FolderPull(channel, root, options).pull_all(folder->get());
}

bool end_pulling(Channel& channel) {
  return channel.send({});
}

}  // namespace hansa::kubernetes
