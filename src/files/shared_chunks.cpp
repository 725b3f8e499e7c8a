#include "src/files/shared_chunks.hpp"

#include <utility>

#include "hansa/types/ids.hpp"
#include "messages/transfers.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"

namespace hansa::staging {

constexpr std::size_t small_file_bytes = 64u << 10;
constexpr std::size_t shared_chunk_bytes = 1u << 20;  // a chunk ends with the file that reaches this size

bool is_worth_sharing(const std::vector<ManifestEntry>& found) {
  constexpr std::size_t small_files_min = 64;
  constexpr std::size_t entry_bytes = 29, chunk_name_bytes = 34;  // in the encoded list
  std::uint64_t small_files = 0, list_bytes = 0;
  for (const auto& entry : found) {
    small_files += entry.size_bytes > 0 && entry.size_bytes <= small_file_bytes ? 1 : 0;
    list_bytes +=
        entry_bytes + entry.path.size() + entry.target.size() + chunk_count(entry.size_bytes) * chunk_name_bytes;
  }
  return small_files >= small_files_min && list_bytes <= chunk_bytes_max;
}

void unshare(Manifest& manifest) {
  manifest.shared_chunks.clear();
  for (auto& entry : manifest.entries) entry.shared_chunk = entry.shared_offset = 0;
}

void append_entries(const Manifest& further, Manifest& manifest) {
  auto& shared = manifest.shared_chunks;
  for (auto entry : further.entries) {
    entry.shared_chunk = further.is_shared(entry) ? entry.shared_chunk + static_cast<std::uint32_t>(shared.size()) : 0;
    manifest.entries.push_back(std::move(entry));
  }
  shared.insert(shared.end(), further.shared_chunks.begin(), further.shared_chunks.end());
}

Result<std::string_view> cut_out(std::string_view shared, std::uint64_t offset, std::uint64_t size,
                                 const ContentHash& hash) {
  const bool fits = shared.size() <= shared_chunk_bytes + small_file_bytes && offset <= shared.size() &&
                    size <= shared.size() - offset;
  if (fits && chunk_hash(shared.substr(offset, size)) == hash) return shared.substr(offset, size);
  return refusal({ReasonCode::chunk_not_shared, {{"hash", to_hex(hash)}}});
}

void FilePacker::skip_known_files(KnownFiles& known, Reopen reopen) {
  known_ = &known;
  reopen_ = std::move(reopen);
}

Status FilePacker::pack(int file, ManifestEntry& entry, bool may_change) {
  const auto offset = bytes_.size();
  at_first_chunk_ = true;
  auto read = pack_unless_known(file, entry, may_change);
  if (!read.ok()) bytes_.resize(offset);
  if (bytes_.size() == offset) return read;
  entry.shared_offset = static_cast<std::uint32_t>(offset);
  members_.push_back(&entry);
  return bytes_.size() >= shared_chunk_bytes || entry.chunks.front().bytes[0] == 0 ? finish() : success();
}

// A file that changes while it is read gets another key, so what is noted for it here is never found.
Status FilePacker::pack_unless_known(int file, ManifestEntry& entry, bool may_change) {
  struct stat facts {};
  auto key =
      known_ != nullptr && ::fstat(file, &facts) == 0 ? KnownFiles::key_of_file(entry.path, facts) : std::nullopt;
  entry.chunks = key ? known_->find(*key) : std::vector<ContentHash>();
  const auto size = static_cast<std::uint64_t>(facts.st_size);
  if (entry.chunks.empty() || entry.chunks.size() != chunk_count(size)) {
    if (key && !prepare_to_remember(file)) key.reset();
    if (auto read = pack_file(file, entry, *this, may_change); !read.ok()) return read;
  } else {
    entry.size_bytes = size;
    entry.modified_ns = modified_ns(facts);
    if (shares_ && size <= small_file_bytes) {
      bytes_.resize(bytes_.size() + size);
      skipped_.push_back(&entry);
    }
  }
  if (key && !entry.chunks.empty()) known_->note(*key, entry.chunks);
  return success();
}

// Intercepts small files for the shared chunk. If a file's first chunk is small, that chunk is the whole file.
Status FilePacker::put(const ContentHash& hash, std::string_view bytes) {
  const bool is_small_file = std::exchange(at_first_chunk_, false) && bytes.size() <= small_file_bytes;
  if (!shares_ || !is_small_file) return sink_.put(hash, bytes);
  bytes_ += bytes;
  return success();
}

Status FilePacker::read_skipped() {
  std::string bytes;
  for (const auto* entry : skipped_) {
    const auto file = reopen_(*entry);
    has_met_stale_file_ = !file || !read_at(file->get(), 0, entry->size_bytes, bytes) ||
                          chunk_hash(bytes) != entry->chunks.front() || bytes.size() != entry->size_bytes;
    if (has_met_stale_file_) return internal_error(about_file(entry->path, ReasonCode::file_changed));
    bytes_.replace(entry->shared_offset, bytes.size(), bytes);
  }
  return success();
}

// Adds the shared chunk to the manifest. The sink gets it unless all its files and the chunk itself are known.
Status FilePacker::put_shared_chunk() {
  auto& chunks = tree_.manifest.shared_chunks;
  const auto key = KnownFiles::key_of_shared_chunk(members_);
  const auto earlier = skipped_.size() == members_.size() ? known_->find(key) : std::vector<ContentHash>();
  if (auto read = earlier.empty() ? read_skipped() : success(); !read.ok()) return read;
  chunks.push_back(earlier.empty() ? chunk_hash(bytes_) : earlier.front());
  if (known_ != nullptr) known_->note(key, {chunks.back()});
  return earlier.empty() ? sink_.put(chunks.back(), bytes_) : success();
}

Status FilePacker::finish() {
  if (members_.empty()) return success();
  const auto& chunks = tree_.manifest.shared_chunks;
  auto stored = put_shared_chunk();
  if (!stored.ok() && stored.error().kind != ErrorKind::refused) return stored;
  bytes_.clear();
  skipped_.clear();
  for (auto* entry : std::exchange(members_, {})) {
    entry->shared_chunk = static_cast<std::uint32_t>(chunks.size());
    if (!stored.ok()) tree_.refused.push_back({entry->path, reason_of(stored.error())});
  }
  return success();
}

}  // namespace hansa::staging
