#include "src/files/unpack.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <utility>
#include <vector>

#include "messages/transfers.hpp"
#include "src/base/os/input_mark.hpp"
#include "src/base/os/sparse_file.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

constexpr int folder_flags = O_RDONLY | O_DIRECTORY;

std::string name_of_entry(const std::string& path) {
  return split_path(path).back();
}

}  // namespace

// One go of an Unpacking.
class Unpacker {
 public:
  Unpacker(Unpacking& progress, int root, ChunkSource& source, const UnpackOptions& options)
      : progress_(progress), root_(root), source_(source), options_(options) {}

  Status run(const Manifest& manifest) {
    constexpr std::size_t worth_a_thread = 64;
    while (progress_.entry_ < manifest.entries.size()) {
      const auto end = end_of_shared_chunk(manifest);
      const bool are_many =
          end - progress_.entry_ >= worth_a_thread && !progress_.file_.valid() && options_.copies_from < 0;
      if (auto done = are_many ? lay_out_in_halves(manifest, end) : lay_out(manifest, end); !done.ok()) return done;
    }
    join_links(root_, manifest.entries);
    return finish_folders(manifest);
  }

 private:
  // Behind the next entry, and behind all after it that need no other chunk than its shared one.
  std::size_t end_of_shared_chunk(const Manifest& manifest) const {
    const auto& entries = manifest.entries;
    const auto& first = entries[progress_.entry_];
    auto end = progress_.entry_ + 1;
    while (manifest.is_shared(first) && end < entries.size() &&
           (entries[end].chunks.empty() ||
            (manifest.is_shared(entries[end]) && entries[end].shared_chunk == first.shared_chunk)))
      ++end;
    return end;
  }

  Status lay_out(const Manifest& manifest, std::size_t end) {
    for (; progress_.entry_ < end; ++progress_.entry_) {
      const auto& entry = manifest.entries[progress_.entry_];
      const auto placed = progress_.file_.valid() ? success() : place(entry);
      if (!placed.ok() && !leave_out(entry, placed.error())) return placed;
      if (!progress_.file_.valid()) continue;  // a folder or a link, or left out
      if (auto filled = fill_file(manifest, entry); !filled.ok()) return filled;
    }
    return success();
  }

  // Small files cost calls of the kernel, not bytes. The second half is made beside the first, or after it where there
  // can be no other thread; it has its chunk, and never asks the source.
  Status lay_out_in_halves(const Manifest& manifest, std::size_t end) {
    if (auto read = read_shared(manifest, manifest.entries[progress_.entry_]); !read.ok()) return read;
    const auto middle = progress_.entry_ + (end - progress_.entry_) / 2;
    Unpacking second;
    second.entry_ = middle;
    second.shared_chunk_ = progress_.shared_chunk_;
    second.shared_bytes_ = progress_.shared_bytes_;
    std::vector<Refused> left_out;
    auto options = options_;
    if (options.left_out != nullptr) options.left_out = &left_out;
    auto beside = std::async(
        named_thread("unpacking", [&] { return Unpacker(second, root_, source_, options).lay_out(manifest, end); }));
    const auto first_done = lay_out(manifest, middle);
    const auto second_done = beside.get();
    if (!first_done.ok()) return first_done;
    if (!left_out.empty()) options_.left_out->insert(options_.left_out->end(), left_out.begin(), left_out.end());
    if (second_done.ok()) progress_.entry_ = end;
    return second_done;
  }

  // A full disk takes no other entry either.
  bool leave_out(const ManifestEntry& entry, const Error& error) {
    if (options_.left_out == nullptr || error.kind == ErrorKind::overloaded) return false;
    options_.left_out->push_back({entry.path, reason_of(error)});
    return true;
  }

  // All but a file's bytes.
  Status place(const ManifestEntry& entry) {
    if (entry.kind == EntryKind::folder) return enter(entry.path);
    if (auto parent = enter(parent_of(entry.path)); !parent.ok()) return parent;
    const auto name = name_of_entry(entry.path);
    if (entry.kind == EntryKind::file && create(name)) return success();  // mostly nothing is in its place
    if (::unlinkat(folder_.get(), name.c_str(), 0) != 0 && errno != ENOENT) {
      return file_error(ReasonCode::path_not_replaced, entry.path, errno);
    }
    return entry.kind == EntryKind::link ? make_link(entry, name) : make_file(entry, name);
  }

  Status make_link(const ManifestEntry& entry, const std::string& name) {
    if (::symlinkat(entry.target.c_str(), folder_.get(), name.c_str()) != 0) {
      return file_error(ReasonCode::link_not_created, entry.path, errno);
    }
    if (options_.owner && ::fchownat(folder_.get(), name.c_str(), options_.owner->user, options_.owner->group,
                                     AT_SYMLINK_NOFOLLOW) != 0) {
      return file_error(ReasonCode::owner_not_changed, entry.path, errno);
    }
    set_link_modified(folder_.get(), name, entry.modified_ns);
    return success();
  }

  bool create(const std::string& name) {
    progress_.file_ = open_beneath(folder_.get(), name, O_WRONLY | O_CREAT | O_EXCL, 0600);
    return progress_.file_.valid();
  }

  Status make_file(const ManifestEntry& entry, const std::string& name) {
    return create(name) ? success() : Status(file_error(ReasonCode::path_not_created, entry.path, errno));
  }

  Status fill_file(const Manifest& manifest, const ManifestEntry& entry) {
    if (progress_.chunk_ == 0) {
      if (auto copied = copy_if_cached(entry); !copied.ok()) return copied;
    }
    for (; progress_.chunk_ < entry.chunks.size(); ++progress_.chunk_) {
      auto filled = manifest.is_shared(entry) ? fill_shared(manifest, entry) : fill_chunk(entry, progress_.chunk_);
      if (!filled.ok()) return filled;
    }
    const Fd file = std::exchange(progress_.file_, Fd());
    progress_.chunk_ = 0;
    if (options_.marks_files && !set_input_mark(file.get(), entry.path))
      return file_error(ReasonCode::path_not_written, entry.path, errno);
    return hand_over(file.get(), entry);
  }

  // Does nothing if the cached file is missing or was changed, so that the chunks are used instead.
  Status copy_if_cached(const ManifestEntry& entry) {
    if (options_.copies_from < 0) return success();
    const Fd cached = open_beneath(options_.copies_from, entry.path, O_RDONLY | O_NONBLOCK);
    struct stat facts {};
    if (::fstat(cached.get(), &facts) != 0 || static_cast<std::uint64_t>(facts.st_size) != entry.size_bytes ||
        modified_ns(facts) != entry.modified_ns)
      return success();
    const int file = progress_.file_.get();
    if (::ioctl(file, FICLONE, cached.get()) != 0 && !copy_sparse_file(cached.get(), file))
      return file_error(ReasonCode::path_not_written, entry.path, errno);
    progress_.chunk_ = entry.chunks.size();
    return success();
  }

  Status fill_chunk(const ManifestEntry& entry, std::size_t i) {
    const auto bytes = source_.read(entry.chunks[i]);
    if (!bytes.ok()) return bytes.error();
    if (bytes->size() != chunk_size(entry.size_bytes, i)) {
      return refusal(
          {ReasonCode::chunk_size_wrong, {{"hash", to_hex(entry.chunks[i])}, {"path", in_quotes(entry.path)}}});
    }
    return write(entry, *bytes);
  }

  Status write(const ManifestEntry& entry, std::string_view bytes) const {
    const int file = progress_.file_.get();
    if (entry.has_holes ? write_with_holes(file, bytes) : write_all(file, bytes)) return success();
    return file_error(ReasonCode::path_not_written, entry.path, errno);
  }

  Status read_shared(const Manifest& manifest, const ManifestEntry& entry) {
    if (progress_.shared_chunk_ == entry.shared_chunk) return success();
    auto shared = source_.read(manifest.stored_chunks(entry).front());
    if (!shared.ok()) return shared.error();
    progress_.shared_bytes_ = std::move(shared).value();
    progress_.shared_chunk_ = entry.shared_chunk;
    return success();
  }

  Status fill_shared(const Manifest& manifest, const ManifestEntry& entry) {
    if (auto read = read_shared(manifest, entry); !read.ok()) return read;
    const auto bytes = cut_out(progress_.shared_bytes_, entry.shared_offset, entry.size_bytes, entry.chunks.front());
    if (!bytes.ok()) return bytes.error();
    return write(entry, *bytes);
  }

  // The owner first: giving a file away clears bits, and from then on its owner may change it.
  Status hand_over(int file, const ManifestEntry& entry) {
    if (options_.owner && ::fchown(file, options_.owner->user, options_.owner->group) != 0) {
      return file_error(ReasonCode::owner_not_changed, entry.path, errno);
    }
    if (::fchmod(file, mode_laid_out(entry, options_.exact_modes)) != 0)
      return file_error(ReasonCode::mode_not_set, entry.path, errno);
    set_modified(file, entry.modified_ns);
    return success();
  }

  // Makes `path` the current folder, with whatever of it is missing.
  Status enter(const std::string& path) {
    if (folder_.valid() && path == current_) return success();
    Fd folder = open_beneath(root_, path.empty() ? "." : path, folder_flags);
    if (!folder.valid() && errno == ENOENT) {
      if (auto parent = enter(parent_of(path)); !parent.ok()) return parent;
      folder = make_folder_here(name_of_entry(path));
    }
    if (!folder.valid()) return file_error(ReasonCode::path_not_entered, path, errno);
    // An attempt before a restart may have finished it as read-only.
    if (struct stat facts{};
        options_.exact_modes && ::fstat(folder.get(), &facts) == 0 && (facts.st_mode & S_IWUSR) == 0)
      ::fchmod(folder.get(), S_IRWXU);
    folder_ = std::move(folder);
    current_ = path;
    return success();
  }

  // Folders that the manifest doesn't name are the owner's too.
  Fd make_folder_here(const std::string& name) {
    if (::mkdirat(folder_.get(), name.c_str(), 0755) != 0 && errno != EEXIST) return Fd();
    Fd made = open_beneath(folder_.get(), name, folder_flags);
    if (made.valid() && options_.owner && ::fchown(made.get(), options_.owner->user, options_.owner->group) != 0) {
      return Fd();
    }
    return made;
  }

  // Last, as each file that is made in a folder changes its time; and from the deepest up.
  Status finish_folders(const Manifest& manifest) {
    std::vector<const ManifestEntry*> folders;
    for (const auto& entry : manifest.entries) {
      if (entry.kind == EntryKind::folder) folders.push_back(&entry);
    }
    std::sort(folders.begin(), folders.end(), [](auto* a, auto* b) { return a->path > b->path; });
    for (const auto* entry : folders) {
      const Fd folder = open_beneath(root_, entry->path, folder_flags);
      if (!folder.valid() && options_.left_out != nullptr) continue;  // named when it could not be made
      if (!folder.valid()) return file_error(ReasonCode::path_not_entered, entry->path, errno);
      if (auto given = hand_over(folder.get(), *entry); !given.ok()) return given;
    }
    return success();
  }

  Unpacking& progress_;
  int root_;
  ChunkSource& source_;
  const UnpackOptions& options_;
  Fd folder_;            // where files are made just now
  std::string current_;  // its path
};

Status Unpacking::advance(const Manifest& manifest, const std::string& folder, ChunkSource& source,
                          const UnpackOptions& options) {
  if (!checked_) {
    if (auto sound = check_manifest(manifest, options.limits, options.use); !sound.ok()) return sound;
    checked_ = true;
  }
  const auto root = make_folder(folder);
  if (!root.ok()) return root.error();
  return Unpacker(*this, root->get(), source, options).run(manifest);
}

Result<bool> Unpacking::go_on(const Manifest& manifest, const std::string& folder, ChunkSource& source,
                              const UnpackOptions& options) {
  const auto done = advance(manifest, folder, source, options);
  if (done.ok()) return true;
  if (done.error().kind == ErrorKind::not_found) return false;
  return done.error();
}

Status unpack(const Manifest& manifest, const std::string& folder, ChunkSource& source, const UnpackOptions& options) {
  return Unpacking().advance(manifest, folder, source, options);
}

}  // namespace hansa::staging
