#include "src/files/merge/file_blocks.hpp"

#include <algorithm>

#include "src/files/chunk.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

Status for_each_block(const Blocks& blocks, std::uint64_t from, const std::function<bool(std::string_view)>& take) {
  auto skipped = from % chunk_bytes_max;
  for (auto index = from / chunk_bytes_max;; ++index) {
    const auto block = blocks(index);
    if (!block) return block.error();
    if (block->size() <= skipped) return success();
    if (!take(block->substr(std::exchange(skipped, 0)))) return errno_error();
  }
}

}  // namespace

Error errno_error() {
  return internal_error(errno_text(errno));
}

Blocks blocks_of(int file) {
  return [file, bytes = std::string()](std::size_t index) mutable -> Result<std::string_view> {
    if (!read_at(file, index * chunk_bytes_max, chunk_bytes_max, bytes)) return errno_error();
    return std::string_view(bytes);
  };
}

void EntryReader::add(const Manifest& manifest) {
  for (const auto& entry : manifest.entries) {
    if (manifest.is_shared(entry))
      shared_.emplace(entry.chunks.front(), SharedPlace{manifest.stored_chunks(entry).front(), entry.shared_offset});
  }
}

Result<std::string_view> EntryReader::read(const ContentHash& hash, std::uint64_t size) {
  if (const auto added = added_.find(hash); added != added_.end()) return std::string_view(added->second);
  const auto shared = shared_.find(hash);
  if (const auto& stored = shared == shared_.end() ? hash : shared->second.chunk; stored != last_hash_) {
    auto bytes = source_.read(stored);
    if (!bytes) return bytes.error();
    last_chunk_ = std::move(*bytes);
    last_hash_ = stored;
  }
  if (shared != shared_.end()) return cut_out(last_chunk_, shared->second.offset, size, hash);
  if (last_chunk_.size() != size) return refusal(ReasonCode::entry_size_wrong);
  return std::string_view(last_chunk_);
}

Blocks EntryReader::blocks(const ManifestEntry& entry) {
  return [this, &entry](std::size_t index) -> Result<std::string_view> {
    if (index >= entry.chunks.size()) return std::string_view();
    return read(entry.chunks[index], chunk_size(entry.size_bytes, index));
  };
}

Result<std::string> EntryReader::whole(const ManifestEntry& entry) {
  std::string text;
  const auto done = for_each_block(blocks(entry), 0, [&](std::string_view block) { return text += block, true; });
  return done ? Result<std::string>(std::move(text)) : done.error();
}

Result<ManifestEntry> EntryReader::with_lines(ManifestEntry entry, std::string_view lines) {
  if (lines.empty()) return entry;
  std::string tail;
  if (!entry.chunks.empty()) {
    const auto last = blocks(entry)(entry.chunks.size() - 1);
    if (!last) return last.error();
    tail.append(*last).append(last->ends_with('\n') ? "" : "\n");
    entry.chunks.pop_back();
  }
  tail += lines;
  entry.size_bytes = entry.chunks.size() * chunk_bytes_max + tail.size();
  for (std::size_t at = 0; at < tail.size(); at += chunk_bytes_max) {
    auto chunk = tail.substr(at, chunk_bytes_max);
    entry.chunks.push_back(chunk_hash(chunk));
    added_.emplace(entry.chunks.back(), std::move(chunk));
  }
  return entry;
}

bool only_adds_lines(const ManifestEntry& sent, const Blocks& blocks) {
  std::size_t index = 0;
  bool ends_with_line = true;
  const auto read = for_each_block(blocks, 0, [&](std::string_view block) {
    ends_with_line = block.ends_with('\n');
    if (block.find('\0') != block.npos) return false;
    if (index == sent.chunks.size()) return true;
    const auto old = block.substr(0, chunk_size(sent.size_bytes, index));
    if (chunk_hash(old) != sent.chunks[index]) return false;
    return ++index < sent.chunks.size() || old.ends_with('\n');
  });
  return read && index == sent.chunks.size() && ends_with_line;
}

std::uint64_t matching_bytes(int file, std::uint64_t offset, const Blocks& blocks, std::uint64_t from) {
  std::uint64_t count = 0;
  std::string there;
  (void)for_each_block(blocks, from, [&](std::string_view block) {
    if (!read_at(file, offset + count, block.size(), there)) return false;
    const auto end = std::mismatch(there.begin(), there.end(), block.begin()).second;
    count += static_cast<std::uint64_t>(end - block.begin());
    return end == block.end();
  });
  return count;
}

Status write_blocks(int file, const Blocks& blocks, bool with_holes) {
  return for_each_block(blocks, 0, [&](std::string_view block) {
    return with_holes ? write_with_holes(file, block) : write_all(file, block);
  });
}

Status append_blocks(int file, const Blocks& blocks, std::uint64_t from) {
  std::string waiting;
  auto written = for_each_block(blocks, from, [&](std::string_view block) {
    const auto last = block.rfind('\n');
    const auto end = last == block.npos ? block.size() : last + 1;
    if (!write_all(file, waiting.append(block.substr(0, end)))) return false;
    waiting = block.substr(end);
    return true;
  });
  return written && !write_all(file, waiting) ? errno_error() : written;
}

}  // namespace hansa::staging
