// VolumeCache: the volumes that jobs read at this site, within a limit of bytes.
//
// Each volume lies in a folder with a random name, which only the daemon may enter (os/open_volume.hpp):
//
//   about     which volume it is, who sent it, and whether it is whole
//   files/    what jobs see
//   chunks/   its file list, and the layers of an image, as they arrived
//   runs/     of a layer: an empty file for each run that uses it
//
// Other chunks are read from the files (cached_files.hpp). Versions share equal files by hard links.
//
// A volume counts as present only for the origin that sent it, unless the operator made it public. The least recently
// used volume is evicted first, but never one that a run needs.
//
// The cache also holds layers, the inputs that runs share. Idle layers are evicted before any volume, because the
// chunk store can give them again.
//
// Threading: any thread. estimate() never waits for the disk.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "hansa/types/volume.hpp"
#include "src/site/staging/volumes/cached_files.hpp"
#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/volumes/options.hpp"

namespace hansa::staging {

struct LayerWish {
  SiteName origin;
  ContentHash hash;
  std::string organisation{};
  std::uint64_t bytes = 0;       // at most
  std::optional<RunKey> user{};  // the layer is not evicted while this run is alive, also after a restart
};
struct CachedLayer {
  std::string folder;
  std::uint64_t bytes = 0;
};

class VolumeCache final : public VolumeEstimator {
 public:
  struct Entry {
    std::string folder;
    std::string origin;
    ContentHash hash;
    bool is_image = false;
    std::string name;
    std::string organisation{};  // the origin's organisation that brought it; empty for other users

    // The cache's mutex guards the members below.
    bool is_layer = false;
    std::string whole_in = "-";  // "-": unfinished; "always": synced; else the boot in which it was written
    bool is_filling = false;
    std::uint64_t file_bytes = 0;
    std::uint64_t chunk_bytes = 0;
    std::int64_t used_ns = 0;
    std::unordered_set<std::uint64_t> chunks;  // the first 8 bytes of the hash of each chunk in chunks/
    std::shared_ptr<const ChunkPlaces> places = std::make_shared<ChunkPlaces>();
    std::string base{};              // the folder of an earlier version, which is charged for the shared files
    std::uint64_t shared_bytes = 0;  // the size of those shared files
    std::size_t readers = 0;         // how many volumes are being filled from this one

    bool is_whole() const { return whole_in != "-"; }
    std::string files_folder() const { return folder + "/files"; }
    std::string objects_folder() const { return folder + "/objects"; }  // of a linked data set, while it is fetched
    std::string chunks_folder() const { return folder + "/chunks"; }
    std::string chunk_path(const ContentHash& chunk) const { return chunks_folder() + "/" + to_hex(chunk); }
  };
  using Slot = std::shared_ptr<Entry>;

  // Loads the entries that an earlier daemon left in the cache folder.
  VolumeCache(const VolumeOptions& options, std::function<bool(const RunKey&)> is_alive);

  // Protects the volumes from eviction as long as the run is alive.
  void pin(const RunKey& run, const std::vector<Volume>& volumes);
  // The folder with the volume's files, or empty if it is not cached completely. Marks the volume as used.
  std::string folder_of(const SiteName& origin, const Volume& volume);
  Result<VolumeEstimate> estimate(const SiteName& origin, const std::vector<Volume>& volumes) const override;
  void note_speed(const SiteName& origin, double bytes_per_second);

  // --- Filling. begin() reuses an unfinished entry without files, or makes one. End with complete() or abandon().
  Result<Slot> begin(const SiteName& origin, const Volume& volume, const std::string& organisation);
  // Makes room for the entry to reach these sizes. `unwritten` bytes of them are not on the disk yet.
  Status reserve(Entry& entry, std::uint64_t file_bytes, std::uint64_t chunk_bytes, std::uint64_t unwritten);
  Error no_room() const;
  // Evicts what no run needs, until the disk has `bytes` free above its reserve. False if nothing was evicted.
  bool free_disk(std::uint64_t bytes);
  // Calls free_disk() for the sake of uploads, jobs and results, if they share the cache's disk.
  void yield_disk(std::uint64_t bytes);
  std::uint64_t idle_bytes() const override;
  // True when the entry has the chunk now, from an earlier attempt or from another volume.
  bool take_chunk(Entry& entry, const ContentHash& hash);
  void note_chunk(Entry& entry, const ContentHash& hash);
  Status complete(Entry& entry, std::uint64_t file_bytes);
  void abandon(Entry& entry);

  // --- Filling from other volumes, in volume_relatives.cpp.
  struct Relative {
    Slot entry;
    CachedFiles files;
    bool is_base = false;      // whole, and at least half of its chunks are in the new volume
    bool is_replaced = false;  // it is being dismantled to make room for the new volume
  };
  // The cached volumes that have some of the wanted chunks, the best match first. Call return_relatives() afterwards.
  std::vector<Relative> borrow_relatives(const Entry& entry, const ChunkPlaces& wanted);
  // Makes room for the entry, which shares `shared` bytes of files with its base. Earlier attempts at this volume are
  // replaced, and so is an unused base if both versions don't fit.
  Status reserve_beside(Entry& entry, std::vector<Relative>& relatives, std::uint64_t file_bytes, std::uint64_t shared);
  // Ends the borrowing. Replaced relatives are deleted if the new volume `is_written`.
  void return_relatives(const std::vector<Relative>& relatives, bool is_written);

  // --- Layers, in cached_layers.cpp. A filler makes the folder that it is given, and returns the bytes that it takes.
  using FillLayer = std::function<Result<std::uint64_t>(const std::string& folder)>;
  // Fills the layer unless the cache has it. Waits while another thread fills the same one.
  // With an empty `fill`, it only looks for the layer.
  Result<CachedLayer> layer(const LayerWish& wish, const FillLayer& fill);

  // Syncs newly completed volumes, and evicts volumes until the cache is within its limit.
  void tidy();

 private:
  void take_up(const std::string& folder);
  void take_up_runs_of(const Entry& layer);
  Slot find_layer(const LayerWish& wish);
  Result<Slot> make_layer(const LayerWish& wish, const FillLayer& fill);
  void tidy_layers();
  void evict_unless_pinned(const Slot& entry);
  static bool use(Entry& entry, std::unique_lock<std::mutex>& lock);
  bool counts_for(const Entry& entry, const std::string& origin) const;
  Slot find_whole(const SiteName& origin, const Volume& volume) const;
  std::uint64_t missing_bytes(const SiteName& origin, const Volume& volume) const;
  std::uint64_t used_bytes() const;
  std::uint64_t own_file_bytes(const Entry& entry) const;
  bool replace(const Entry& entry, Relative& relative);
  void measure_unfinished(Entry& entry);
  void forget_ended_runs();
  std::set<ContentHash> pinned_volumes() const;
  Status keep_to_share(const Entry& entry, std::uint64_t bytes, std::uint64_t unwritten);
  std::string take_victim();
  bool make_room(std::uint64_t bytes, std::uint64_t unwritten);

  const VolumeOptions& options_;
  const std::function<bool(const RunKey&)> is_alive_;
  const bool is_beside_store_ = on_one_disk(options_.cache_folder, options_.store_folder);
  std::mutex room_mutex_;  // one thread makes room at a time; taken first
  mutable std::mutex mutex_;
  std::vector<Slot> entries_;
  std::map<RunKey, std::vector<ContentHash>> pins_;
  std::map<SiteName, double> speeds_;
  std::set<ContentHash> busy_layers_;  // that a thread is looking for or filling
  std::condition_variable layer_is_free_;
};

// Writes the entry's file `about`. For the values of `whole_in` see VolumeCache::Entry.
Status write_about(const VolumeCache::Entry& entry, const std::string& whole_in, std::uint64_t file_bytes,
                   bool is_synced = false);

std::uint64_t laid_out_bytes(const Volume& volume);

}  // namespace hansa::staging
