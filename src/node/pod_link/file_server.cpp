// The side of file_sync.hpp that has the files. A request names a root and a folder. Without files, the answer is the
// folder's entries; with them, each one's entry and pieces. An empty frame ends a list, a file, and the requests.
#include <endian.h>
#include <fcntl.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <filesystem>
#include <map>

#include "src/files/beneath.hpp"
#include "src/files/glob.hpp"
#include "src/node/pod_link/file_entry.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/folder_entries.hpp"

namespace hansa::kubernetes {
namespace {

// Adds read permission if needed, because a job may have removed it from its own files.
Fd open_even_if_closed(int folder, const std::string& path, int flags) {
  Fd file = staging::open_beneath(folder, path, flags | O_RDONLY | O_NONBLOCK);
  struct stat facts {};
  if (file.valid() || errno != EACCES || ::fstatat(folder, path.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) return file;
  ::fchmodat(folder, path.c_str(), facts.st_mode | (S_ISDIR(facts.st_mode) ? 0500 : 0400), 0);
  file = staging::open_beneath(folder, path, flags | O_RDONLY | O_NONBLOCK);
  if (!S_ISDIR(facts.st_mode)) ::fchmodat(folder, path.c_str(), facts.st_mode, 0);
  return file;
}

bool can_enter(int folder) {
  return ::faccessat(folder, ".", X_OK, 0) == 0 || ::fchmod(folder, S_IRWXU) == 0;
}

bool has_vanished(int error) {
  return error == ENOENT || error == ELOOP || error == ENOTDIR;
}

// By path: the folders of which the puller has yet to ask for a further page.
using OpenListings = std::map<std::string, FolderNames>;
constexpr std::size_t open_listings_max = 256;

class FolderAnswer {
 public:
  FolderAnswer(Channel& channel, const ServedFolder& served, std::string path)
      : channel_(channel), served_(served), path_(std::move(path)), folder_(open_folder(served.path)) {
    if (folder_.valid() && !path_.empty()) folder_ = open_even_if_closed(folder_.get(), path_, O_DIRECTORY);
    is_readable_ = folder_.valid() ? can_enter(folder_.get()) : has_vanished(errno);
    for (const auto& pattern : served.patterns.value_or(std::vector<std::string>())) {
      if (auto glob = staging::Glob::parse(pattern)) globs_.push_back(std::move(*glob));
    }
  }

  // A folder that can't be read must not pass for an empty one: the puller would delete its files.
  bool send_entries(bool in_pages, OpenListings& listings) {
    if (!is_readable_ || listings.size() > open_listings_max) return false;
    if (!folder_.valid()) return channel_.send({});
    const auto listing = listings.try_emplace(served_.path + "/" + path_, folder_.get()).first;
    FieldText batch;
    while (const char* name = listing->second.next()) {
      struct stat facts {};
      if (::fstatat(folder_.get(), name, &facts, AT_SYMLINK_NOFOLLOW) != 0) {
        if (has_vanished(errno)) continue;
        return false;
      }
      batch.add("entry", entry_of(name, facts).to_text());
      if (batch.text().size() < Channel::piece_bytes) continue;
      batch.add("more", in_pages);
      if (!channel_.send(batch.text())) return false;
      if (in_pages) return channel_.send({});
      batch = {};
    }
    if (errno != 0 && !has_vanished(errno)) return false;
    listings.erase(listing);
    return (batch.text().empty() || channel_.send(batch.text())) && channel_.send({});
  }

  bool send_file(const std::string& name) {
    const Fd file = open_even_if_closed(folder_.get(), name, 0);
    struct stat facts {};
    if (!file.valid() && folder_.valid() && !has_vanished(errno)) return false;
    if (::fstat(file.get(), &facts) != 0 || !S_ISREG(facts.st_mode)) return channel_.send({});
    return channel_.send(FileEntry::of(name, facts).to_text()) && send_pieces(file.get(), facts.st_size) &&
           channel_.send({});
  }

 private:
  FileEntry entry_of(const std::string& name, const struct stat& facts) const {
    auto entry = FileEntry::of(name, facts);
    const auto changed = nanoseconds_of(facts.st_ctim);
    if (changed > served_.laid_out_at && entry.modified < served_.laid_out_at) entry.need = FileEntry::always;
    if (!S_ISDIR(facts.st_mode) && changed < served_.changed_since) entry.need = FileEntry::never;
    if (S_ISLNK(facts.st_mode)) {
      entry.target.resize(PATH_MAX);
      entry.target.resize(
          std::max<ssize_t>(0, ::readlinkat(folder_.get(), name.c_str(), entry.target.data(), PATH_MAX)));
    } else if (!is_selected(path_.empty() ? name : path_ + "/" + name, S_ISDIR(facts.st_mode))) {
      entry.need = FileEntry::never;
    }
    return entry;
  }

  bool is_selected(const std::string& path, bool is_folder) const {
    if (served_.leaves_out && served_.leaves_out(path, is_folder)) return false;
    return !served_.patterns || std::any_of(globs_.begin(), globs_.end(), [&](const staging::Glob& glob) {
      return glob.matches(path) || (is_folder && glob.may_match_beneath(path));
    });
  }

  bool send_pieces(int file, off_t size) {
    constexpr auto head = sizeof(std::uint64_t);
    piece_.resize(head + Channel::piece_bytes);
    for (off_t at = 0; at < size;) {
      const auto data = ::lseek(file, at, SEEK_DATA);
      if (data < 0 && errno == ENXIO) break;
      at = std::min(std::max(at, data), size);
      const auto count =
          ::pread(file, piece_.data() + head, std::min<std::size_t>(Channel::piece_bytes, size - at), at);
      if (count <= 0) return count == 0;
      const auto offset = htole64(static_cast<std::uint64_t>(at));
      std::memcpy(piece_.data(), &offset, head);
      if (!channel_.send({piece_.data(), head + static_cast<std::size_t>(count)})) return false;
      at += count;
    }
    return true;
  }

  Channel& channel_;
  const ServedFolder& served_;
  const std::string path_;
  Fd folder_;
  bool is_readable_ = false;
  std::vector<staging::Glob> globs_;
  std::string piece_;
};

}  // namespace

bool serve_files(Channel& channel, const std::function<ServedFolder(const std::string& root)>& folder_called) {
  OpenListings listings;
  while (const auto request = channel.receive_fields()) {
    if (request->text().empty()) return true;
    const auto served = folder_called(std::string(request->find("root")));
    if (served.path.empty()) return false;
    FolderAnswer answer(channel, served, std::string(request->find("folder")));
    const auto files = request->all("file");
    const auto send = [&](const std::string& name) { return answer.send_file(name); };
    const bool in_pages = request->number("in_pages") != 0;
    if (files.empty() ? !answer.send_entries(in_pages, listings) : !std::all_of(files.begin(), files.end(), send))
      return false;
  }
  return false;
}

std::string stamp_of_folder(const std::string& path, std::int64_t changed_since,
                            const std::function<bool(const std::string&)>& may_grow) {
  namespace files = std::filesystem;
  std::size_t count = 0, sum = 0;  // the order of names makes no difference
  std::error_code error;
  for (files::recursive_directory_iterator at(path, files::directory_options::skip_permission_denied, error), end;
       !error && at != end; at.increment(error)) {
    struct stat facts {};
    ::lstat(at->path().c_str(), &facts);
    if (changed_since > 0 && (S_ISDIR(facts.st_mode) || nanoseconds_of(facts.st_ctim) < changed_since)) continue;
    ++count;
    if (may_grow && may_grow(at->path().lexically_relative(path))) facts = {};
    sum += std::hash<std::string>{}(FileEntry::of(at->path(), facts).to_text() +
                                    std::to_string(nanoseconds_of(facts.st_ctim)));
  }
  return std::to_string(count) + "-" + std::to_string(sum);
}

// Uses the coarse clock, as file systems do: by the precise one, a file written later could seem older.
std::int64_t file_clock_now() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return nanoseconds_of(now);
}

}  // namespace hansa::kubernetes
