#include "src/site/staging/volumes/volume_cache.hpp"

#include <fnmatch.h>
#include <sodium.h>

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>

#include "hansa/types/utf8.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/transfer/owner_names.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa::staging {
namespace {

// Idle volumes are evicted to keep this much free for the journal, because a submission can't wait for an eviction.
constexpr std::uint64_t journal_room_bytes = 16u << 20;

bool holds_volume(const VolumeCache::Entry& entry, const Volume& volume) {
  return !entry.is_layer && entry.hash == volume.hash && entry.is_image == (volume.kind == VolumeKind::image);
}

// Counts hard-linked chunks in full, because the other volume that shares them may be evicted.
std::uint64_t kept_chunk_bytes(const VolumeCache::Entry& entry) {
  std::uint64_t bytes = 0;
  for_each_name(entry.chunks_folder(), [&](const std::string& name) {
    struct stat facts {};
    if (::stat((entry.chunks_folder() + "/" + name).c_str(), &facts) == 0)
      bytes += static_cast<std::uint64_t>(facts.st_size);
  });
  return bytes;
}

// True for an image cached for Kubernetes that must be inspected again. Either release 0.3.0 cached it uninspected, or
// a file `closed` marks it as refused for pods, and the settings may allow it now.
bool must_be_prepared_again(const VolumeCache::Entry& entry) {
  const auto lacks = [&](const char* name) {
    const auto path = entry.files_folder() + name;
    return ::access(path.c_str(), F_OK) != 0 && errno == ENOENT;
  };
  return entry.is_image && lacks("/rootfs") && (lacks("/config.json") || !lacks("/closed"));
}

// Removes the files that a new attempt at filling the entry can't reuse.
void remove_leftovers(const VolumeCache::Entry& entry) {
  for_each_name(entry.folder, [&](const std::string& name) {
    if (name != "about" && name != "chunks" && name != "objects") remove_volume_tree(entry.folder + "/" + name);
  });
}

// Deletes all chunks but those of the file list. Release 0.4.0 kept every chunk beside the unpacked files.
void keep_only_list(const VolumeCache::Entry& entry, const ChunkPlaces& places) {
  const std::set<ContentHash> parts(places.parts.begin(), places.parts.end());
  for_each_name(entry.chunks_folder(), [&](const std::string& name) {
    const auto chunk = parse_hash(name);
    if (chunk && *chunk != entry.hash && !parts.contains(*chunk)) ::unlink(entry.chunk_path(*chunk).c_str());
  });
}

std::shared_ptr<const ChunkPlaces> places_of_whole(const VolumeCache::Entry& entry) {
  if (entry.is_image) return std::make_shared<ChunkPlaces>();
  auto places = CachedFiles::find_places(entry.folder, entry.hash, true);
  keep_only_list(entry, *places);
  return places;
}

}  // namespace

Status write_about(const VolumeCache::Entry& entry, const std::string& whole_in, std::uint64_t file_bytes,
                   bool is_synced) {
  std::ostringstream text;
  // A centre chooses a part of an owner's name, which must not pass for further fields.
  if (is_behind_centre({entry.origin})) {
    text << std::quoted(entry.origin);
  } else {
    text << entry.origin;
  }
  text << ' ' << to_hex(entry.hash) << ' ' << entry.is_image << ' ' << whole_in << ' ' << file_bytes << ' '
       << std::quoted(entry.name) << ' ' << std::quoted(entry.organisation) << ' ' << std::quoted(entry.base) << ' '
       << entry.shared_bytes << ' ' << entry.is_layer << '\n';
  if (replace_file(entry.folder + "/about", text.str(), {.is_synced = is_synced})) return success();
  return file_error(ReasonCode::path_not_written, "about", errno);
}

std::uint64_t laid_out_bytes(const Volume& volume) {
  return volume.bytes + volume.files * file_overhead_bytes;
}

VolumeCache::VolumeCache(const VolumeOptions& options, std::function<bool(const RunKey&)> is_alive)
    : options_(options), is_alive_(std::move(is_alive)) {
  for_each_name(options.cache_folder, [this](const std::string& name) {
    if (parse_hash(name)) take_up(options_.cache_folder + "/" + name);
  });
}

// An entry not synced before a reboot counts as unfinished, as its files may be torn. Chunks are checked when read.
void VolumeCache::take_up(const std::string& folder) {
  auto entry = std::make_shared<Entry>();
  std::ifstream about(folder + "/about");
  std::string hex;
  about >> std::quoted(entry->origin) >> hex >> entry->is_image >> entry->whole_in >> entry->file_bytes >>
      std::quoted(entry->name);
  const auto hash = parse_hash(hex);
  if (!about || !hash) return remove_volume_tree(folder);
  about >> std::quoted(entry->organisation) >> std::quoted(entry->base) >> entry->shared_bytes >>
      entry->is_layer;  // absent in older releases
  entry->folder = folder;
  entry->hash = *hash;
  entry->used_ns = last_used_ns(folder);
  if (entry->whole_in != "always" && entry->whole_in != options_.boot) entry->whole_in = "-";
  if (must_be_prepared_again(*entry)) entry->whole_in = "-";
  if (entry->is_whole()) entry->places = places_of_whole(*entry);
  if (!entry->is_whole() && !entry->is_image) measure_unfinished(*entry);
  entry->chunk_bytes = kept_chunk_bytes(*entry);
  for_each_name(entry->chunks_folder(), [&](const std::string& name) {
    if (const auto chunk = parse_hash(name)) entry->chunks.insert(sample_of(*chunk));
  });
  if (entry->is_layer) take_up_runs_of(*entry);
  entries_.push_back(std::move(entry));
}

// --- What is here ---------------------------------------------------------------------------------------------------

// A public image is matched by the name that its sender gave it, because a later request could claim any name.
bool VolumeCache::counts_for(const Entry& entry, const std::string& origin) const {
  const auto& names = options_.public_names;
  return entry.origin == origin || std::any_of(names.begin(), names.end(), [&](const std::string& name) {
           return name == to_hex(entry.hash) || (entry.is_image && ::fnmatch(name.c_str(), entry.name.c_str(), 0) == 0);
         });
}

VolumeCache::Slot VolumeCache::find_whole(const SiteName& origin, const Volume& volume) const {
  for (const auto& entry : entries_) {
    if (holds_volume(*entry, volume) && entry->is_whole() && counts_for(*entry, origin.value)) return entry;
  }
  return nullptr;
}

void VolumeCache::pin(const RunKey& run, const std::vector<Volume>& volumes) {
  const std::lock_guard lock(mutex_);
  for (const auto& volume : volumes) pins_[run].push_back(volume.hash);
}

std::string VolumeCache::folder_of(const SiteName& origin, const Volume& volume) {
  std::unique_lock lock(mutex_);
  const auto entry = find_whole(origin, volume);
  return entry && use(*entry, lock) ? entry->files_folder() : std::string();
}

// Marks the entry as used. Returns false if its files are gone. It may release the lock.
bool VolumeCache::use(Entry& entry, std::unique_lock<std::mutex>& lock) {
  entry.used_ns = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
  lock.unlock();
  mark_used(entry.folder);
  if (::access(entry.files_folder().c_str(), F_OK) == 0 || errno != ENOENT) return true;
  lock.lock();
  entry.whole_in = "-";  // somebody cleared the cache
  entry.places = std::make_shared<ChunkPlaces>();
  return false;
}

std::uint64_t VolumeCache::missing_bytes(const SiteName& origin, const Volume& volume) const {
  constexpr std::size_t samples_max = 64;
  if (find_whole(origin, volume)) return 0;
  if (volume.samples.empty() || volume.samples.size() > samples_max) return volume.bytes;
  auto absent = volume.samples;
  for (const auto& entry : entries_) {
    if (counts_for(*entry, origin.value))
      std::erase_if(absent, [&](auto sample) {
        return entry->chunks.contains(sample) || entry->places->part_of.contains(sample);
      });
  }
  return volume.bytes * absent.size() / volume.samples.size();
}

Result<VolumeEstimate> VolumeCache::estimate(const SiteName& origin, const std::vector<Volume>& volumes) const {
  if (volumes.size() > volumes_per_job_max) return invalid_volume();
  const std::lock_guard lock(mutex_);
  VolumeEstimate sum;
  std::uint64_t room = 0;
  for (const auto& volume : volumes) {
    if (volume.bytes > options_.cache_bytes_max) return no_room();
    if (auto fits = options_.limits.check(volume.bytes, volume.files); !fits) return fits.error();
    sum.missing_bytes += missing_bytes(origin, volume);
    room += laid_out_bytes(volume);
  }
  if (room > options_.cache_bytes_max) return no_room();
  if (const auto speed = speeds_.find(peer_of_owner(origin)); speed != speeds_.end())
    sum.bytes_per_second = static_cast<std::uint64_t>(speed->second);
  return sum;
}

void VolumeCache::note_speed(const SiteName& origin, double bytes_per_second) {
  const std::lock_guard lock(mutex_);
  auto& known = speeds_[origin];
  known = known == 0 ? bytes_per_second : (known + bytes_per_second) / 2;
}

// --- Filling --------------------------------------------------------------------------------------------------------

Result<VolumeCache::Slot> VolumeCache::begin(const SiteName& origin, const Volume& volume,
                                             const std::string& organisation) {
  if (auto made = make_folder(options_.cache_folder); !made) return made.error();
  ::chmod(options_.cache_folder.c_str(), 0711);
  std::unique_lock lock(mutex_);
  const auto unfinished = std::find_if(entries_.begin(), entries_.end(), [&](const Slot& each) {
    return holds_volume(*each, volume) && each->origin == origin.value && !each->is_whole() && !each->is_filling &&
           each->places->part_of.empty();
  });
  auto entry = unfinished != entries_.end() ? *unfinished : entries_.emplace_back(std::make_shared<Entry>());
  if (entry->folder.empty()) {
    ContentHash name;
    randombytes_buf(name.bytes.data(), name.bytes.size());
    *entry = {.folder = options_.cache_folder + "/" + to_hex(name),
              .origin = origin.value,
              .hash = volume.hash,
              .is_image = volume.kind == VolumeKind::image,
              .name = cut_to_bytes(volume.name, 1'024)};
  }
  entry->organisation = organisation;
  entry->is_filling = true;
  entry->shared_bytes = 0;
  lock.unlock();
  remove_leftovers(*entry);
  (void)make_folder(entry->chunks_folder());
  const auto written = write_about(*entry, "-", laid_out_bytes(volume));
  if (written) return entry;
  abandon(*entry);
  return written.error();
}

bool VolumeCache::take_chunk(Entry& entry, const ContentHash& hash) {
  const auto path = entry.chunk_path(hash);
  if (::access(path.c_str(), F_OK) == 0) return true;
  std::unique_lock lock(mutex_);
  const auto holder = std::find_if(entries_.begin(), entries_.end(), [&, sample = sample_of(hash)](const Slot& other) {
    return other->chunks.contains(sample) && counts_for(*other, entry.origin);
  });
  if (holder == entries_.end()) return false;
  const auto shared = (*holder)->chunk_path(hash);
  lock.unlock();
  return ::link(shared.c_str(), path.c_str()) == 0;
}

void VolumeCache::note_chunk(Entry& entry, const ContentHash& hash) {
  const std::lock_guard lock(mutex_);
  entry.chunks.insert(sample_of(hash));
}

// An image's layers need no room here, because they can be evicted once the image is whole.
Status VolumeCache::complete(Entry& entry, std::uint64_t file_bytes) {
  if (auto reserved = reserve(entry, file_bytes, 0, 0); !reserved) return reserved;
  if (auto written = write_about(entry, options_.boot, file_bytes); !written) return written;
  const auto places = places_of_whole(entry);
  const auto chunk_bytes = kept_chunk_bytes(entry);
  const auto now_ns = last_used_ns(entry.folder);
  const std::lock_guard room(room_mutex_);
  {
    const std::lock_guard lock(mutex_);
    entry.chunk_bytes = chunk_bytes;
    entry.used_ns = now_ns;
    entry.places = places;
    entry.whole_in = options_.boot;
    entry.is_filling = false;
  }
  make_room(0, 0);
  return success();
}

void VolumeCache::measure_unfinished(Entry& entry) {
  const auto places = entry.is_image ? entry.places : CachedFiles::find_places(entry.folder, entry.hash, false);
  if (places->part_of.empty()) remove_leftovers(entry);
  const auto file_bytes = tree_bytes(entry.files_folder()) + tree_bytes(entry.objects_folder());
  const auto chunk_bytes = kept_chunk_bytes(entry);
  const std::lock_guard lock(mutex_);
  entry.places = places;
  entry.file_bytes = file_bytes;
  entry.chunk_bytes = chunk_bytes;
  entry.shared_bytes = 0;
  entry.is_filling = false;
}

void VolumeCache::abandon(Entry& entry) {
  measure_unfinished(entry);
  free_disk(0);  // the attempt may have failed because it filled the disk
}

void VolumeCache::tidy() {
  tidy_layers();
  std::unique_lock lock(mutex_);
  forget_ended_runs();
  std::map<Slot, std::uint64_t> unsynced;
  for (const auto& entry : entries_) {
    if (entry->whole_in == options_.boot) unsynced[entry] = entry->file_bytes;
  }
  lock.unlock();
  const auto folder = open_folder(options_.cache_folder);
  if (!unsynced.empty() && (!folder || ::syncfs(folder->get()) != 0)) unsynced.clear();
  const std::lock_guard room(room_mutex_);
  for (const auto& [entry, file_bytes] : unsynced) {
    if (const std::lock_guard again(mutex_); !entry->is_whole()) continue;  // it is being replaced
    if (!write_about(*entry, "always", file_bytes)) continue;
    const std::lock_guard again(mutex_);
    if (entry->is_whole()) entry->whole_in = "always";
  }
  make_room(0, is_beside_store_ ? journal_room_bytes : 0);
}

}  // namespace hansa::staging
