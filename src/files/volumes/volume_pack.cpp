#include "src/files/volumes/volume_pack.hpp"

#include <fcntl.h>

#include <algorithm>
#include <utility>

#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/volumes/known_chunks.hpp"

namespace hansa::staging {
namespace {

class VolumePacker {
 public:
  VolumePacker(const VolumeSource& source, const VolumeLimits& limits, ChunkSink& sink, KnownChunks& known)
      : source_(source), limits_(limits), sink_(sink), earlier_(std::exchange(known, {})), known_(known) {}

  Status add(VolumeEntry entry, const struct stat& facts) {
    index_.bytes += entry.bytes;
    if (auto fits = limits_.check(index_.bytes, ++index_.files); !fits) return fits;
    const bool is_alone = entry.bytes >= small_bytes || source_.kind == VolumeKind::image;
    if (is_alone || group_.bytes + entry.bytes > chunk_bytes_max) {
      if (auto ended = end_group(); !ended) return ended;
    }
    if (entry.bytes > 0) add_to_group(entry, facts);
    const auto chance = sample_of(chunk_hash(entry.path));
    text_bytes_ += entry.path.size() + entry.target.size();
    part_.entries.push_back(std::move(entry));
    if (is_alone || chance % files_per_group == 0) {
      if (auto ended = end_group(); !ended) return ended;
    }
    return chance % files_per_part == 0 || part_is_full() ? end_part() : success();
  }

  Result<ContentHash> finish() {
    if (auto ended = end_part(); !ended) return ended.error();
    return put(encode_index(index_));
  }

 private:
  static constexpr std::uint64_t small_bytes = 1u << 20;
  static constexpr std::uint64_t files_per_group = 256;  // on average
  static constexpr std::uint64_t files_per_part = 2'048;

  struct File {
    std::string path;
    std::uint64_t bytes = 0;
    VolumeStamp stamp{};
    std::size_t entry = 0;  // its place in the part
  };
  // One large file, or small ones that share a chunk.
  struct Group {
    std::vector<File> files;
    std::string stamps;
    std::uint64_t bytes = 0;
    bool is_settled = true;
  };

  bool part_is_full() const {
    return std::max(part_.entries.size(), part_.chunks.size()) >= part_entries_max || text_bytes_ >= small_bytes;
  }

  void add_to_group(const VolumeEntry& entry, const struct stat& facts) {
    const auto stamp = volume_stamp(facts);
    group_.files.push_back({source_.folder + "/" + entry.path, entry.bytes, stamp, part_.entries.size()});
    group_.stamps.append(entry.path).append(1, '\0').append(reinterpret_cast<const char*>(stamp.data()), sizeof stamp);
    group_.bytes += entry.bytes;
    group_.is_settled = group_.is_settled && !changed_just_now(facts);
  }

  Result<ContentHash> put(std::string_view bytes) {
    const auto hash = chunk_hash(bytes);
    if (auto taken = sink_.put(hash, bytes); !taken) return taken.error();
    return hash;
  }

  Result<ContentHash> put_hole() {
    const auto& [bytes, hash] = zero_chunk();
    if (auto taken = std::exchange(has_hole_, true) ? success() : sink_.put(hash, bytes); !taken) return taken.error();
    return hash;
  }

  // Returns false for a file that has changed since the walk, so that read_piece() reports the change.
  bool has_hole_at(const File& file, std::uint64_t offset) const {
    if (file.bytes - offset < chunk_bytes_max) return false;
    const Fd fd = source_.open(file.path, O_RDONLY | O_NONBLOCK);
    struct stat facts {};
    return is_chunk_a_hole(fd.get(), offset) && ::fstat(fd.get(), &facts) == 0 && volume_stamp(facts) == file.stamp;
  }

  Status read_piece(const File& file, std::uint64_t offset, std::string& out) const {
    const Fd fd = source_.open(file.path, O_RDONLY | O_NONBLOCK);
    const auto size = std::min(chunk_bytes_max, file.bytes - offset);
    struct stat facts {};
    if (!fd.valid() || !read_at(fd.get(), offset, size, out) || ::fstat(fd.get(), &facts) != 0)
      return file_error(ReasonCode::path_not_read, file.path, errno);
    if (out.size() == size && volume_stamp(facts) == file.stamp) return success();
    return refusal(about_file(file.path, ReasonCode::file_changed));
  }

  Result<ContentHash> pack_chunk(const Group& group, std::uint64_t offset) {
    if (has_hole_at(group.files.front(), offset)) return put_hole();
    std::string shared;
    for (const auto& file : group.files) {
      if (auto read = read_piece(file, offset, buffer_); !read) return read.error();
      if (group.files.size() > 1) shared += buffer_;
    }
    return put(shared.empty() ? buffer_ : shared);
  }

  Status add_chunk(std::string& bytes) {
    if (bytes.empty()) return success();
    const auto hash = put(bytes);
    if (!hash) return hash.error();
    part_.chunks.push_back({*hash, static_cast<std::uint32_t>(bytes.size())});
    bytes.clear();
    return success();
  }

  Status skip_holes(int file, std::uint64_t size, std::uint64_t& done) {
    for (; size - done >= chunk_bytes_max && is_chunk_a_hole(file, done); done += chunk_bytes_max) {
      const auto hash = put_hole();
      if (!hash) return hash.error();
      part_.chunks.push_back({*hash, static_cast<std::uint32_t>(chunk_bytes_max)});
    }
    return success();
  }

  // Packs the file as it is now, and updates its entry's size and time. A deleted file's entry gets an empty path.
  Status add_as_it_is(const File& file, std::string& chunk) {
    auto& entry = part_.entries[file.entry];
    index_.bytes -= std::exchange(entry.bytes, 0);
    const Fd fd = source_.open(file.path, O_RDONLY | O_NONBLOCK);
    if (!fd.valid() && !source_.has_vanished()) return file_error(ReasonCode::path_not_read, file.path, errno);
    struct stat facts {};
    if (::fstat(fd.get(), &facts) != 0 || !S_ISREG(facts.st_mode) || is_foreign_hard_link(source_.root, facts))
      return entry.path.clear(), success();
    const auto size = static_cast<std::uint64_t>(facts.st_size);
    if (auto fits = limits_.check(index_.bytes + size, index_.files); !fits) return fits;
    entry.modified_ns = modified_ns(facts).value_or(0);
    do {
      if (auto skipped = chunk.empty() ? skip_holes(fd.get(), size, entry.bytes) : success(); !skipped) return skipped;
      if (!read_at(fd.get(), entry.bytes, std::min(size - entry.bytes, chunk_bytes_max - chunk.size()), buffer_))
        return file_error(ReasonCode::path_not_read, file.path, errno);
      chunk += buffer_;
      entry.bytes += buffer_.size();
      if (auto added = chunk.size() == chunk_bytes_max ? add_chunk(chunk) : success(); !added) return added;
    } while (!buffer_.empty());
    index_.bytes += entry.bytes;
    return success();
  }

  // Packs files that may have changed since the walk. `key` covers their old timestamps, so a stale key never matches.
  Status add_group_as_it_is(const Group& group, const ContentHash& key) {
    const auto first = part_.chunks.size();
    std::string chunk;
    for (const auto& file : group.files) {
      if (auto added = add_as_it_is(file, chunk); !added) return added;
    }
    if (auto added = add_chunk(chunk); !added) return added;
    const auto gone = std::erase_if(part_.entries, [](const VolumeEntry& entry) { return entry.path.empty(); });
    index_.files -= gone;
    for (auto i = first; group.is_settled && gone == 0 && i < part_.chunks.size(); ++i)
      known_[key].push_back(part_.chunks[i].hash);
    return success();
  }

  bool prepare_to_remember_all(const Group& group) const {
    return std::ranges::all_of(group.files, [this](const File& file) {
      return prepare_to_remember(source_.open(file.path, O_RDONLY | O_NONBLOCK).get());
    });
  }

  Status end_group() {
    if (group_.files.empty()) return success();
    auto group = std::exchange(group_, {});
    const auto key = chunk_hash(group.stamps);
    auto earlier = earlier_.extract(key);
    if (!earlier) group.is_settled = group.is_settled && prepare_to_remember_all(group);
    if (!earlier && source_.is_home) return add_group_as_it_is(group, key);
    auto hashes = earlier ? std::move(earlier.mapped()) : std::vector<ContentHash>();
    for (std::uint64_t i = 0, offset = 0; offset < group.bytes; ++i, offset += chunk_bytes_max) {
      if (i == hashes.size()) {
        const auto hash = pack_chunk(group, offset);
        if (!hash) return hash.error();
        hashes.push_back(*hash);
      }
      part_.chunks.push_back({hashes[i], static_cast<std::uint32_t>(std::min(chunk_bytes_max, group.bytes - offset))});
    }
    if (group.is_settled) known_[key] = std::move(hashes);
    return success();
  }

  Status end_part() {
    if (auto ended = end_group(); !ended || part_.entries.empty()) return ended;
    text_bytes_ = 0;
    const auto hash = put(encode_part(std::exchange(part_, {})));
    if (!hash) return hash.error();
    index_.parts.push_back(*hash);
    return success();
  }

  const VolumeSource& source_;
  const VolumeLimits& limits_;
  ChunkSink& sink_;
  KnownChunks earlier_;
  KnownChunks& known_;
  VolumeIndex index_;
  VolumePart part_;
  std::size_t text_bytes_ = 0;  // of the part's paths and targets
  Group group_;
  std::string buffer_;
  bool has_hole_ = false;
};

// Checks the limits before any file is read, so that an oversized folder fails in seconds and not after hours.
Status check_sizes(const VolumeSource& source, const VolumeLimits& limits, ChunkSink& sink) {
  std::uint64_t bytes = 0, files = 0;
  const auto walked = walk_volume(source, [&](const VolumeEntry& entry, const struct stat&) {
    bytes += entry.bytes;
    return limits.check(bytes, ++files);
  });
  return walked ? sink.expect(bytes) : walked;
}

}  // namespace

Result<ContentHash> pack_volume(const VolumeSource& source, const VolumeLimits& limits, ChunkSink& sink,
                                KnownChunks& known) {
  if (auto fits = source.root >= 0 ? check_sizes(source, limits, sink) : success(); !fits) return fits.error();
  VolumePacker packer(source, limits, sink, known);
  if (auto walked = walk_volume(source, std::bind_front(&VolumePacker::add, &packer)); !walked) return walked.error();
  return packer.finish();
}

Result<ContentHash> pack_job_output(const std::string& job_folder, const std::string& path, const VolumeLimits& limits,
                                    ChunkSink& sink) {
  if (auto plain = check_volume_path(path); !plain) return plain.error();
  const auto root = open_folder(job_folder);
  if (!root) return root.error();
  const auto has_keys = [&](const std::string& below, bool) { return holds_secrets(path + "/" + below); };
  KnownChunks known;
  return pack_volume({.folder = path, .ignores = has_keys, .root = root->get()}, limits, sink, known);
}

}  // namespace hansa::staging
