// VolumeCache: a new volume takes what it can from earlier versions, and from earlier attempts to fetch it.
#include <algorithm>

#include "src/site/staging/volumes/volume_cache.hpp"

namespace hansa::staging {

static std::size_t common_chunks(const ChunkPlaces& one, const ChunkPlaces& other) {
  if (one.part_of.size() > other.part_of.size()) return common_chunks(other, one);
  return static_cast<std::size_t>(
      std::ranges::count_if(one.part_of, [&](const auto& chunk) { return other.part_of.contains(chunk.first); }));
}

// Compares the chunk lists outside the lock, because they can be large and bids wait for that lock.
std::vector<VolumeCache::Relative> VolumeCache::borrow_relatives(const Entry& entry, const ChunkPlaces& wanted) {
  constexpr std::size_t relatives_max = 8;
  struct Candidate {
    Slot entry;
    std::shared_ptr<const ChunkPlaces> places;
    std::pair<std::size_t, std::int64_t> closeness;  // common chunks, then its last use
  };
  std::vector<Candidate> candidates;
  std::unique_lock lock(mutex_);
  for (const auto& other : entries_) {
    if (counts_for(*other, entry.origin)) candidates.push_back({other, other->places, {0, other->used_ns}});
  }
  lock.unlock();
  for (auto& each : candidates) each.closeness.first = common_chunks(*each.places, wanted);
  std::ranges::sort(candidates, std::greater(), &Candidate::closeness);
  std::vector<Relative> relatives;
  for (const auto& [other, places, closeness] : candidates) {
    if (closeness.first == 0 || relatives.size() == relatives_max) break;
    CachedFiles files(other->folder, places);
    const bool is_close = 2 * closeness.first >= places->part_of.size();
    const std::lock_guard again(mutex_);
    if (other->is_filling) continue;
    ++other->readers;
    relatives.push_back({other, std::move(files),
                         is_close && other->is_whole() && std::ranges::none_of(relatives, &Relative::is_base)});
  }
  return relatives;
}

// Takes a relative over to reuse its space, unless another filler or a run needs it. First marks it unfinished on disk.
bool VolumeCache::replace(const Entry& entry, Relative& relative) {
  auto& old = *relative.entry;
  const std::lock_guard room(room_mutex_);
  std::unique_lock lock(mutex_);
  forget_ended_runs();
  const bool is_own = old.origin == entry.origin && old.organisation == entry.organisation;
  if (!is_own || old.readers > 1 || (old.is_whole() && pinned_volumes().contains(old.hash))) return false;
  old.whole_in = "-";
  old.is_filling = true;
  lock.unlock();
  relative.is_replaced = write_about(old, "-", 0, true).ok();
  lock.lock();
  old.is_filling = relative.is_replaced;
  return relative.is_replaced;
}

Status VolumeCache::reserve_beside(Entry& entry, std::vector<Relative>& relatives, std::uint64_t file_bytes,
                                   std::uint64_t shared) {
  const bool disk_has_room = free_disk_bytes(options_.cache_folder) >= options_.disk_free_min + file_bytes - shared;
  std::unique_lock lock(mutex_);
  const bool has_room = disk_has_room && used_bytes() + file_bytes - shared <= options_.cache_bytes_max;
  std::uint64_t on_disk = 0;
  for (auto& relative : relatives) {
    auto& old = *relative.entry;
    const bool may_go = old.is_whole() ? relative.is_base && !has_room : old.hash == entry.hash || !has_room;
    lock.unlock();
    const bool is_replaced = may_go && replace(entry, relative);
    lock.lock();
    if (is_replaced) on_disk += std::exchange(old.file_bytes, 0);
    if (is_replaced || !relative.is_base) continue;
    entry.base = old.folder;
    on_disk += entry.shared_bytes = shared;
  }
  lock.unlock();
  return reserve(entry, file_bytes, 0, file_bytes - std::min(file_bytes, on_disk));
}

void VolumeCache::return_relatives(const std::vector<Relative>& relatives, bool is_written) {
  for (const auto& relative : relatives) {
    const bool goes = relative.is_replaced && is_written;
    if (goes) remove_volume_tree(relative.entry->folder);
    if (relative.is_replaced && !goes) measure_unfinished(*relative.entry);
    const std::lock_guard lock(mutex_);
    --relative.entry->readers;
    if (goes) std::erase(entries_, relative.entry);
  }
}

}  // namespace hansa::staging
