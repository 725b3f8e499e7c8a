// The chunks of a site, by content: state/chunks/ab/HASH.zst.
//
// A chunk is written to a temporary file and renamed, checked against its name before it is written and for damage
// whenever it is used; one found damaged is thrown away, so that it counts as missing and is fetched again. Writing
// does not sync: a torn chunk is a missing chunk, and where this site is about to become the only one that has it (an
// upload, outputs that came home), the service has DiskSync call sync() before it says so. What a sync fails for is
// lost (see disk.hpp), and thrown away as well.
//
// What a manifest in the ManifestBook names is held and never goes. The rest is a cache: it goes when it was not
// touched for the grace time, or, oldest first, when the size limit asks for room; but not while it is fresh, as a
// client that was just told "you need not upload this one" relies on it.
//
// Threading: every method may be called from any thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/store/disk.hpp"
#include "src/site/staging/store/fresh_chunks.hpp"

namespace hansa::staging {

struct ChunkStoreOptions {
  std::uint64_t bytes_max = 100ull << 30;  // on disk, compressed
  Duration grace = std::chrono::hours(1);  // how long what nothing refers to is kept
  std::function<Instant()> clock;          // CLOCK_BOOTTIME when empty
  std::size_t fresh_max = 16;              // chunks in memory for those who are about to read them
  bool present_for_all = false;            // a chunk counts as present without a claim (chunk_owners.hpp)
};

struct ChunkStoreTotals {
  std::uint64_t chunks = 0;
  std::uint64_t bytes = 0;
  std::uint64_t damaged_total = 0;  // found damaged, or lost by a sync, and thrown away
  std::uint64_t evicted_total = 0;
};

// Where a store in `folder` has this chunk.
std::string chunk_file_in(const std::string& folder, const ContentHash& hash);

class ChunkStore {
 public:
  // Makes the folder when it is not there and takes up what it holds.
  static Result<std::unique_ptr<ChunkStore>> open(const std::string& folder, ChunkStoreOptions options,
                                                  Disk& disk = local_disk());

  // Those not here, each once. What is here becomes fresh.
  std::vector<ContentHash> missing(const std::vector<ContentHash>& hashes);
  bool has(const ContentHash& hash) { return missing({hash}).empty(); }
  // On disk; 0 when it is not here. It does not become fresh.
  std::uint64_t stored_bytes(const ContentHash& hash) const;

  // Takes one zstd frame from outside; its uncompressed size. `corrupt` when it is not what the hash names,
  // `overloaded` when there is no room. A chunk that is here already is a success.
  Result<std::size_t> put_frame(const ContentHash& hash, std::string_view zstd);
  // Takes a frame with the `bytes` that it was opened to, for as many who are about to read() it: they get it from
  // memory.
  Result<std::size_t> put_opened(const SealedChunk& chunk, std::string bytes, std::size_t readers);
  // Takes our own bytes, whose hash the caller has just computed.
  Status put_bytes(const ContentHash& hash, std::string_view bytes);

  // `not_found`, or `corrupt` after the damaged chunk has been thrown away.
  Result<std::string> read(const ContentHash& hash);        // uncompressed
  Result<std::string> read_frame(const ContentHash& hash);  // as it is sent; checked in full
  // As it lies on the disk, unchecked: for a peer, who checks it himself.
  Result<std::string> load(const ContentHash& hash);

  // Success when all of them survive a power loss from now on. `corrupt` when some are not here, or no longer: those
  // that the disk lost are missing() now. Any other error: it is not known, and may be tried again.
  Status sync(const std::vector<ContentHash>& hashes);
  // Whether sync() has nothing left to do for those that are here.
  bool is_synced(const std::vector<ContentHash>& hashes) const;

  // Nobody reads what has just come any more.
  void forget_fresh() { fresh_.clear(); }

  // Counted: as many releases as holds. A chunk may be held before it is here.
  void hold(const std::vector<ContentHash>& hashes);
  void release(const std::vector<ContentHash>& hashes);

  // Checkpoints are as large as the disk allows: what they take is added to the limit.
  void set_allowance(std::uint64_t bytes);

  // What the store can hold by its limit, and by its disk if `free_min` stay free there.
  std::uint64_t capacity(std::uint64_t free_min) const;
  // Drops from the cache until the store takes so much at most. False when it still takes more.
  bool shrink_to(std::uint64_t bytes);

  // Throws away what is neither held nor touched within the grace time. Returns the bytes freed.
  std::uint64_t collect_garbage();

  ChunkStoreTotals totals() const;
  const ChunkStoreOptions& options() const { return options_; }

 private:
  struct Entry {
    std::uint64_t bytes = 0;  // on disk; 0: not here
    std::uint32_t holds = 0;
    std::uint32_t version = 0;  // which writing of it lies there; 0: an earlier daemon's
    Instant touched;
    bool fresh = false;   // promised to a client, or just put: not evicted within the grace time
    bool synced = false;  // survives a power loss
  };
  struct Unsynced {
    ContentHash hash;
    std::uint32_t version = 0;
  };
  struct HashOfHash {
    std::size_t operator()(const ContentHash& hash) const;
  };

  ChunkStore(std::string folder, ChunkStoreOptions options, Disk& disk);
  void take_up();
  void take_up_folder(const std::string& prefix);
  std::string path_of(const ContentHash& hash) const;
  Status write(const ContentHash& hash, std::string_view zstd);
  bool begin_write(const ContentHash& hash);
  void end_write(const ContentHash& hash, std::uint64_t bytes);
  Status reserve(std::uint64_t bytes);
  std::uint64_t evict(std::uint64_t wanted);
  bool make_room(std::uint64_t bytes);
  void unreserve(std::uint64_t bytes);
  void discard(const ContentHash& hash);
  std::vector<Unsynced> unsynced(const std::vector<ContentHash>& hashes) const;
  Status sync_files(const std::vector<Unsynced>& chunks);
  Status sync_older(const ContentHash& hash);
  void mark_synced(const Unsynced& chunk);
  bool is_expired(const Entry& entry, Instant now) const;

  const std::string folder_;
  const ChunkStoreOptions options_;
  Disk& disk_;
  FreshChunks fresh_;
  std::mutex sync_mutex_;     // one sync at a time: only the first is told of an error. Taken before mutex_.
  mutable std::mutex mutex_;  // what follows; never held while a chunk's bytes are read or written
  std::unordered_map<ContentHash, Entry, HashOfHash> entries_;
  ChunkStoreTotals totals_;
  std::uint64_t reserved_bytes_ = 0;
  std::uint64_t allowance_ = 0;
  std::uint32_t writes_ = 0;
  std::set<ContentHash> writing_;
  std::condition_variable written_;
};

}  // namespace hansa::staging
