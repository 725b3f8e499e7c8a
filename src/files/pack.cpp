#include "src/files/pack.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <map>
#include <optional>
#include <set>

#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

bool same_moment(const struct timespec& a, const struct timespec& b) {
  return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec;
}

bool unchanged(const struct stat& before, const struct stat& after) {
  return before.st_size == after.st_size && same_moment(before.st_mtim, after.st_mtim) &&
         same_moment(before.st_ctim, after.st_ctim);
}

Error changed_while_read(const std::string& path) {
  return refusal(about_file(path, ReasonCode::file_changed));
}

// O_NONBLOCK: a pipe that took the file's place since the walk must not hold us up.
Result<Fd> open_regular(int folder, const std::string& path) {
  Fd file = open_beneath(folder, path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  struct stat facts {};
  if (!file.valid() || ::fstat(file.get(), &facts) != 0) {
    return refusal(about_file(path, {ReasonCode::file_unreadable, {{"error", errno_text(errno)}}}));
  }
  if (!S_ISREG(facts.st_mode)) return changed_while_read(path);
  if (is_foreign_hard_link(folder, facts)) {
    return refusal(about_file(path, ReasonCode::file_of_another_user));
  }
  return file;
}

}  // namespace

void leave_out_escaping_links(PackedTree& tree) {
  std::map<std::string, std::string> targets;
  for (const auto& entry : tree.manifest.entries) {
    if (entry.kind == EntryKind::link) targets[entry.path] = entry.target;
  }
  const auto lookup = [&](const std::string& path) -> std::optional<std::string> {
    const auto found = targets.find(path);
    return found == targets.end() ? std::nullopt : std::optional(found->second);
  };
  for (bool again = true; again;) {
    again = std::erase_if(targets,
                          [&](const auto& link) { return !link_stays_inside(link.first, link.second, lookup); }) > 0;
  }
  std::erase_if(tree.manifest.entries, [&](const ManifestEntry& entry) {
    if (entry.kind != EntryKind::link || targets.contains(entry.path)) return false;
    tree.refused.push_back(
        {entry.path, about_file(entry.path, {ReasonCode::link_leaves_folder, {{"target", shown_path(entry.target)}}})});
    return true;
  });
}

Status pack_file(int file, ManifestEntry& entry, ChunkSink& sink, bool may_change) {
  struct stat before {
  }, after{};
  if (::fstat(file, &before) != 0)
    return refusal(about_file(entry.path, {ReasonCode::file_unreadable, {{"error", errno_text(errno)}}}));
  entry.size_bytes = 0;
  entry.chunks.clear();
  entry.modified_ns = modified_ns(before);
  std::string buffer;
  std::string_view bytes;
  do {
    // One byte more than is left, so that a file that grows is noticed; and no more, as most files are far below a
    // chunk.
    const auto left = static_cast<std::uint64_t>(before.st_size) - entry.size_bytes + (may_change ? 0 : 1);
    const bool is_hole = left >= chunk_bytes_max && is_chunk_a_hole(file, entry.size_bytes);
    if (!is_hole && !read_at(file, entry.size_bytes, std::min<std::uint64_t>(left, chunk_bytes_max), buffer)) {
      return refusal(about_file(entry.path, {ReasonCode::file_unreadable, {{"error", errno_text(errno)}}}));
    }
    bytes = is_hole ? zero_chunk().bytes : buffer;
    if (bytes.empty()) break;
    entry.chunks.push_back(is_hole ? zero_chunk().hash : chunk_hash(bytes));
    entry.size_bytes += bytes.size();
    if (auto put = sink.put(entry.chunks.back(), bytes); !put.ok()) return put;
  } while (bytes.size() == chunk_bytes_max);
  if (may_change) return success();
  const bool same = ::fstat(file, &after) == 0 && unchanged(before, after) &&
                    entry.size_bytes == static_cast<std::uint64_t>(after.st_size);
  if (!same) return changed_while_read(entry.path);
  return success();
}

Result<PackedTree> pack_found(int folder, WalkedTree tree, const BundleLimits& limits, ChunkSink& sink, bool may_share,
                              const PathFilter& may_grow) {
  PackedTree packed{{std::move(tree.found)}, {}};
  auto& entries = packed.manifest.entries;
  FilePacker packer(packed, sink, may_share && is_worth_sharing(entries));
  std::uint64_t room = limits.bytes_max;
  for (auto& entry : entries) {
    if (entry.kind == EntryKind::file) {
      if (entry.size_bytes > room) {
        packed.refused.push_back(
            {entry.path, about_file(entry.path, {ReasonCode::file_too_large, {{"most_bytes", limits.bytes_max}}})});
        continue;
      }
      auto file = open_regular(folder, entry.path);
      auto read = !file.ok()                         ? Status(file.error())
                  : may_grow && may_grow(entry.path) ? pack_file(file->get(), entry, sink, true)
                                                     : packer.pack(file->get(), entry);
      if (!read.ok() && read.error().kind != ErrorKind::refused) return read.error();
      if (!read.ok()) {
        packed.refused.push_back({entry.path, reason_of(read.error())});
        continue;
      }
      room -= std::min(room, entry.size_bytes);
    }
  }
  if (auto finished = packer.finish(); !finished.ok()) return finished.error();
  std::set<std::string> unread;
  for (const auto& refused : packed.refused) unread.insert(refused.path);
  std::erase_if(entries, [&](const ManifestEntry& entry) { return unread.contains(entry.path); });
  packed.refused.insert(packed.refused.begin(), tree.refused.begin(), tree.refused.end());
  leave_out_escaping_links(packed);
  return packed;
}

}  // namespace hansa::staging
