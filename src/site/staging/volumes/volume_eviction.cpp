// The part of VolumeCache that evicts volumes when room is needed.
#include <unistd.h>

#include <filesystem>
#include <set>

#include "hansa/types/reason.hpp"
#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/volumes/volume_cache.hpp"

namespace hansa::staging {

static void remove_victim(const std::string& folder) {
  ::unlink((folder + "/about").c_str());  // first: after a crash the rest must not count as whole
  remove_volume_tree(folder);
}

std::uint64_t VolumeCache::own_file_bytes(const Entry& entry) const {
  const auto is_base = [&](const Slot& other) { return other->is_whole() && other->folder == entry.base; };
  const bool shares = entry.shared_bytes > 0 && std::ranges::any_of(entries_, is_base);
  return entry.file_bytes - (shares ? std::min(entry.shared_bytes, entry.file_bytes) : 0);
}

std::uint64_t VolumeCache::used_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& entry : entries_) bytes += own_file_bytes(*entry) + entry->chunk_bytes;
  return bytes;
}

Error VolumeCache::no_room() const {
  return overloaded({ReasonCode::volume_cache_full, {{"most_bytes", options_.cache_bytes_max}}});
}

void VolumeCache::forget_ended_runs() {
  std::erase_if(pins_, [this](const auto& pin) { return !is_alive_(pin.first); });
}

std::set<ContentHash> VolumeCache::pinned_volumes() const {
  std::set<ContentHash> pinned;
  for (const auto& pin : pins_) pinned.insert(pin.second.begin(), pin.second.end());
  return pinned;
}

std::uint64_t VolumeCache::idle_bytes() const {
  if (!is_beside_store_) return 0;
  const std::lock_guard lock(mutex_);
  const auto pinned = pinned_volumes();
  std::uint64_t bytes = 0;
  std::uint64_t in_use = 0;  // bytes that eviction would not free, since a volume in use has hard links to them
  for (const auto& entry : entries_) {
    if (!entry->is_filling && !pinned.contains(entry->hash)) {
      bytes += own_file_bytes(*entry);
    } else {
      in_use += entry->file_bytes - own_file_bytes(*entry);
    }
  }
  return bytes - std::min(bytes, in_use);
}

void VolumeCache::yield_disk(std::uint64_t bytes) {
  if (is_beside_store_) free_disk(bytes);
}

// Limits an organisation's volumes by their unpacked size. Beyond half of the cache, its own idle volumes are evicted.
// Its volumes in use must fit its quota, and half of the disk space that everything else leaves.
Status VolumeCache::keep_to_share(const Entry& entry, std::uint64_t bytes, std::uint64_t unwritten) {
  const auto free = free_disk_bytes(options_.cache_folder);
  auto room = free - std::min(free, options_.disk_free_min) + (bytes - unwritten);
  std::multimap<std::int64_t, Slot> idle;  // the organisation's idle volumes, the oldest first
  std::uint64_t spare = 0;
  std::unique_lock lock(mutex_);
  forget_ended_runs();
  const auto pinned = pinned_volumes();
  for (const auto& each : entries_) {
    const bool is_own = each->origin == entry.origin && each->organisation == entry.organisation;
    const bool is_idle = !each->is_filling && !pinned.contains(each->hash);
    if (!each->is_filling) room += each->chunk_bytes + (is_own || is_idle ? own_file_bytes(*each) : 0);
    if (is_own) (is_idle ? spare : bytes) += each->file_bytes;
    if (is_own && is_idle && each->readers == 0) idle.emplace(each->used_ns, each);
  }
  std::error_code unknown;  // cap `room`: sparse files count for more than they would free
  room = std::min<std::uint64_t>(room, std::filesystem::space(options_.cache_folder, unknown).capacity);
  const auto share = std::min(options_.quota_bytes, room / 2);
  if (bytes > share) return overloaded({ReasonCode::cache_share_used, {{"most_bytes", share}}});
  std::vector<std::string> victims;
  for (const auto& [used_ns, victim] : idle) {
    if (bytes + spare <= std::min(share, options_.cache_bytes_max / 2)) break;
    spare -= victim->file_bytes;
    victims.push_back(victim->folder);
    std::erase(entries_, victim);
  }
  lock.unlock();
  for (const auto& victim : victims) remove_victim(victim);
  return success();
}

void VolumeCache::evict_unless_pinned(const Slot& entry) {
  const std::lock_guard room(room_mutex_);
  std::unique_lock lock(mutex_);
  forget_ended_runs();
  if (pinned_volumes().contains(entry->hash) || std::erase(entries_, entry) == 0) return;
  lock.unlock();
  remove_victim(entry->folder);
}

// The folder to remove next; empty if everything is needed. Idle layers of inputs go first, then idle volumes, then
// those from which another is being filled, and last the layers of images in use.
std::string VolumeCache::take_victim() {
  forget_ended_runs();
  const auto pinned = pinned_volumes();
  const auto oldest = [this](const auto& is_meant) {
    Slot found;
    for (const auto& entry : entries_) {
      if (!entry->is_filling && is_meant(*entry) && (!found || entry->used_ns < found->used_ns)) found = entry;
    }
    return found;
  };
  const auto is_idle = [&](const Entry& each) { return !each.is_whole() || !pinned.contains(each.hash); };
  auto idle = oldest([&](const Entry& each) { return is_idle(each) && each.is_layer; });
  if (!idle) idle = oldest([&](const Entry& each) { return is_idle(each) && each.readers == 0; });
  if (!idle) idle = oldest(is_idle);
  if (idle) {
    std::erase(entries_, idle);
    return idle->folder;
  }
  const auto spare = oldest([](const Entry& each) { return each.is_image && each.chunk_bytes > 0; });
  if (!spare) return {};
  spare->chunks.clear();
  spare->chunk_bytes = 0;
  return spare->chunks_folder();
}

bool VolumeCache::make_room(std::uint64_t bytes, std::uint64_t unwritten) {
  constexpr std::size_t entries_max = 4'096;
  while (true) {
    const auto free = free_disk_bytes(options_.cache_folder);
    const auto wanted = options_.disk_free_min + unwritten;
    std::unique_lock lock(mutex_);
    if (used_bytes() + bytes <= options_.cache_bytes_max && free >= wanted && entries_.size() <= entries_max)
      return true;
    const bool is_hopeless = bytes > options_.cache_bytes_max || (free < wanted && free + used_bytes() < wanted);
    const auto victim = is_hopeless ? "" : take_victim();
    if (victim.empty()) return false;
    lock.unlock();
    remove_victim(victim);
  }
}

bool VolumeCache::free_disk(std::uint64_t bytes) {
  const std::lock_guard room(room_mutex_);
  bool has_freed = false;
  while (free_disk_bytes(options_.cache_folder) < options_.disk_free_min + bytes) {
    std::unique_lock lock(mutex_);
    const auto victim = take_victim();
    if (victim.empty()) break;
    lock.unlock();
    remove_victim(victim);
    has_freed = true;
  }
  return has_freed;
}

Status VolumeCache::reserve(Entry& entry, std::uint64_t file_bytes, std::uint64_t chunk_bytes,
                            std::uint64_t unwritten) {
  const std::lock_guard room(room_mutex_);
  const auto count_as = [&](std::uint64_t files, std::uint64_t chunks) {
    const std::lock_guard lock(mutex_);
    entry.file_bytes = files;
    entry.chunk_bytes = chunks;
    return own_file_bytes(entry) + chunks;
  };
  const auto bytes = count_as(file_bytes, chunk_bytes);
  count_as(0, 0);
  if (!entry.organisation.empty()) {
    if (auto fits = keep_to_share(entry, file_bytes + chunk_bytes, unwritten); !fits) return fits;
  }
  if (!make_room(bytes, unwritten)) {
    if (bytes <= options_.cache_bytes_max) options_.make_room(unwritten);
    if (!make_room(bytes, unwritten)) return no_room();
  }
  count_as(file_bytes, chunk_bytes);
  return success();
}

}  // namespace hansa::staging
