#include "src/site/staging/store/chunk_store.hpp"

#include <algorithm>
#include <cstring>

#include "hansa/types/ids.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/clock.hpp"

namespace hansa::staging {
namespace {

// A frame of incompressible bytes is a little longer than they are.
constexpr std::size_t frame_bytes_max = chunk_bytes_max + (64u << 10);
constexpr std::string_view chunk_suffix = ".zst";

}  // namespace

std::size_t ChunkStore::HashOfHash::operator()(const ContentHash& hash) const {
  std::size_t value = 0;  // the bytes are a hash already
  std::memcpy(&value, hash.bytes.data(), sizeof value);
  return value;
}

ChunkStore::ChunkStore(std::string folder, ChunkStoreOptions options, Disk& disk)
    : folder_(std::move(folder)), options_(std::move(options)), disk_(disk), fresh_(options_.fresh_max) {}

Result<std::unique_ptr<ChunkStore>> ChunkStore::open(const std::string& folder, ChunkStoreOptions options, Disk& disk) {
  if (auto made = disk.make_folder(folder); !made.ok()) return made.error();
  if (!options.clock) options.clock = boot_now;
  std::unique_ptr<ChunkStore> store(new ChunkStore(folder, std::move(options), disk));
  store->take_up();
  return store;
}

std::string ChunkStore::path_of(const ContentHash& hash) const {
  return chunk_file_in(folder_, hash);
}

std::string chunk_file_in(const std::string& folder, const ContentHash& hash) {
  const auto name = to_hex(hash);
  return folder + '/' + name.substr(0, 2) + '/' + name + std::string(chunk_suffix);
}

void ChunkStore::take_up() {
  constexpr std::string_view digits = "0123456789abcdef";
  for (const char high : digits) {
    for (const char low : digits) take_up_folder(folder_ + '/' + high + low);
  }
}

void ChunkStore::take_up_folder(const std::string& folder) {
  const auto now = options_.clock();
  for (const auto& file : disk_.files_in(folder)) {
    const std::string_view name = file.name;
    const auto hash = parse_hash(name.substr(0, name.size() - std::min(name.size(), chunk_suffix.size())));
    if (!hash.ok() || !name.ends_with(chunk_suffix) || file.bytes == 0) {
      disk_.remove(folder + '/' + file.name);  // what a killed daemon left half written
      continue;
    }
    entries_[*hash] = {.bytes = file.bytes, .touched = now, .synced = file.is_synced};
    ++totals_.chunks;
    totals_.bytes += file.bytes;
  }
}

std::vector<ContentHash> ChunkStore::missing(const std::vector<ContentHash>& hashes) {
  std::vector<ContentHash> absent;
  const std::lock_guard lock(mutex_);
  const auto now = options_.clock();
  for (const auto& hash : hashes) {
    const auto entry = entries_.find(hash);
    if (entry == entries_.end() || entry->second.bytes == 0) {
      absent.push_back(hash);
    } else {
      entry->second.touched = now;
      entry->second.fresh = true;
    }
  }
  std::sort(absent.begin(), absent.end());
  absent.erase(std::unique(absent.begin(), absent.end()), absent.end());
  return absent;
}

std::uint64_t ChunkStore::stored_bytes(const ContentHash& hash) const {
  const std::lock_guard lock(mutex_);
  const auto entry = entries_.find(hash);
  return entry == entries_.end() ? 0 : entry->second.bytes;
}

Result<std::size_t> ChunkStore::put_frame(const ContentHash& hash, std::string_view zstd) {
  auto bytes = open_chunk(hash, zstd);
  if (!bytes.ok()) return bytes.error();
  return put_opened({hash, zstd}, std::move(bytes).value(), 0);
}

Result<std::size_t> ChunkStore::put_opened(const SealedChunk& chunk, std::string bytes, std::size_t readers) {
  const auto size = bytes.size();
  fresh_.put(chunk.hash, std::move(bytes), readers);  // first: who is told that it is here takes it from there
  if (!has(chunk.hash)) {
    if (auto written = write(chunk.hash, chunk.zstd); !written.ok()) return written.error();
  }
  return size;
}

Status ChunkStore::put_bytes(const ContentHash& hash, std::string_view bytes) {
  return has(hash) ? success() : write(hash, seal_chunk(bytes));
}

Result<std::string> ChunkStore::read(const ContentHash& hash) {
  if (auto bytes = fresh_.take(hash)) return *std::move(bytes);
  auto frame = load(hash);
  if (!frame.ok()) return frame;
  auto bytes = reopen_chunk(hash, *frame);
  if (!bytes.ok()) discard(hash);
  return bytes;
}

Result<std::string> ChunkStore::read_frame(const ContentHash& hash) {
  auto frame = load(hash);
  if (!frame.ok()) return frame;
  if (const auto bytes = open_chunk(hash, *frame); !bytes.ok()) {
    discard(hash);
    return bytes.error();
  }
  return frame;
}

Result<std::string> ChunkStore::load(const ContentHash& hash) {
  if (!has(hash)) return not_found({ReasonCode::chunk_missing, {{"chunk", to_hex(hash)}}});
  auto frame = disk_.read(path_of(hash), frame_bytes_max);
  const bool gone = !frame.ok() && frame.error().kind != ErrorKind::internal;
  if (gone) discard(hash);
  return frame;
}

Status ChunkStore::write(const ContentHash& hash, std::string_view zstd) {
  if (!begin_write(hash)) return success();
  auto written = reserve(zstd.size());
  if (written.ok()) {
    written = disk_.write(path_of(hash), zstd);
    const bool is_full = !written.ok() && written.error().kind == ErrorKind::overloaded;
    if (is_full && make_room(zstd.size())) written = disk_.write(path_of(hash), zstd);
    unreserve(zstd.size());
  }
  end_write(hash, written.ok() ? zstd.size() : 0);
  return written;
}

// False when it is here by now. One writer at a time: a second file in the place of the first would not be synced.
bool ChunkStore::begin_write(const ContentHash& hash) {
  std::unique_lock lock(mutex_);
  written_.wait(lock, [&] { return !writing_.contains(hash); });
  const auto found = entries_.find(hash);
  if (found != entries_.end() && found->second.bytes > 0) return false;
  writing_.insert(hash);
  return true;
}

// From now on it counts as here, unless it has no bytes.
void ChunkStore::end_write(const ContentHash& hash, std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  writing_.erase(hash);
  written_.notify_all();
  if (bytes == 0) return;
  auto& entry = entries_[hash];
  ++totals_.chunks;
  totals_.bytes += bytes;
  entry.bytes = bytes;
  entry.touched = options_.clock();
  entry.fresh = true;
  entry.synced = false;
  entry.version = ++writes_;
}

Status ChunkStore::reserve(std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  const auto needed = totals_.bytes + reserved_bytes_ + bytes;
  const auto limit = options_.bytes_max + allowance_;
  if (needed > limit && evict(needed - limit) < needed - limit) {
    return overloaded(
        {ReasonCode::chunk_store_full, {{"path", shown_path(folder_)}, {"most_bytes", options_.bytes_max}}});
  }
  reserved_bytes_ += bytes;
  return success();
}

void ChunkStore::set_allowance(std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  allowance_ = bytes;
}

std::uint64_t ChunkStore::capacity(std::uint64_t free_min) const {
  const auto free = disk_.free_bytes(folder_);
  const std::lock_guard lock(mutex_);
  const auto limit = options_.bytes_max + allowance_;
  return free ? std::min(limit, std::max(totals_.bytes + *free, free_min) - free_min) : limit;
}

bool ChunkStore::shrink_to(std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  const auto taken = totals_.bytes + reserved_bytes_;
  return taken <= bytes || evict(taken - bytes) >= taken - bytes;
}

// The disk is full, whatever the store may take.
bool ChunkStore::make_room(std::uint64_t bytes) {
  constexpr std::uint64_t some_chunks = 64u << 20;
  const std::lock_guard lock(mutex_);
  return evict(std::max(bytes, some_chunks)) > 0;
}

void ChunkStore::unreserve(std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  reserved_bytes_ -= bytes;
}

// Oldest first, of what nobody holds and nobody was promised. Called with the mutex held.
std::uint64_t ChunkStore::evict(std::uint64_t wanted) {
  const auto now = options_.clock();
  std::vector<std::pair<Instant, ContentHash>> idle;
  for (const auto& [hash, entry] : entries_) {
    const bool promised = entry.fresh && !is_expired(entry, now);
    if (entry.bytes > 0 && entry.holds == 0 && !promised) idle.emplace_back(entry.touched, hash);
  }
  std::sort(idle.begin(), idle.end());
  std::uint64_t freed = 0;
  for (const auto& [touched, hash] : idle) {
    if (freed >= wanted) break;
    const auto entry = entries_.find(hash);
    freed += entry->second.bytes;
    totals_.bytes -= entry->second.bytes;
    --totals_.chunks;
    ++totals_.evicted_total;
    entries_.erase(entry);
    disk_.remove(path_of(hash));
  }
  return freed;
}

bool ChunkStore::is_expired(const Entry& entry, Instant now) const {
  return now - entry.touched >= options_.grace;
}

void ChunkStore::hold(const std::vector<ContentHash>& hashes) {
  const std::lock_guard lock(mutex_);
  for (const auto& hash : hashes) ++entries_[hash].holds;
}

void ChunkStore::release(const std::vector<ContentHash>& hashes) {
  const std::lock_guard lock(mutex_);
  const auto now = options_.clock();
  for (const auto& hash : hashes) {
    const auto entry = entries_.find(hash);
    if (entry == entries_.end() || entry->second.holds == 0 || --entry->second.holds > 0) continue;
    entry->second.touched = now;
    entry->second.fresh = false;
    if (entry->second.bytes == 0) entries_.erase(entry);
  }
}

std::uint64_t ChunkStore::collect_garbage() {
  const std::lock_guard lock(mutex_);
  const auto now = options_.clock();
  std::uint64_t freed = 0;
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    if (entry->second.holds > 0 || entry->second.bytes == 0 || !is_expired(entry->second, now)) {
      ++entry;
      continue;
    }
    freed += entry->second.bytes;
    totals_.bytes -= entry->second.bytes;
    --totals_.chunks;
    ++totals_.evicted_total;
    disk_.remove(path_of(entry->first));
    entry = entries_.erase(entry);
  }
  return freed;
}

void ChunkStore::discard(const ContentHash& hash) {
  const std::lock_guard lock(mutex_);
  const auto entry = entries_.find(hash);
  if (entry == entries_.end() || entry->second.bytes == 0) return;
  disk_.remove(path_of(hash));
  totals_.bytes -= entry->second.bytes;
  --totals_.chunks;
  ++totals_.damaged_total;
  entry->second.bytes = 0;
  if (entry->second.holds == 0) entries_.erase(entry);
}

ChunkStoreTotals ChunkStore::totals() const {
  const std::lock_guard lock(mutex_);
  return totals_;
}

}  // namespace hansa::staging
