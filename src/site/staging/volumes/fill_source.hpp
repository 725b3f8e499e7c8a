// FillSource: supplies the chunks for filling one cache entry, from the job's origin or from this site's own store.
#pragma once

#include "src/site/staging/clock.hpp"
#include "src/site/staging/transfer/progress.hpp"
#include "src/site/staging/volumes/volume_fill.hpp"

namespace hansa::staging {

class FillSource {
 public:
  // `at_home` is null where the chunks come from another site.
  FillSource(const VolumeFill& fill, VolumeCache::Entry& entry, const UserVolumes* at_home)
      : fill_(fill), entry_(entry), at_home_(at_home) {}

  bool is_at_home() const { return at_home_ != nullptr; }
  Status may_go_on() const;
  // Announces that the chunk will be read, so that it can be prefetched. Call it in the order of reading.
  void want(const SizedChunk& chunk);
  Result<std::string> read(const ContentHash& hash) { return get(hash, false); }
  // Like read(), and also keeps the chunk in the cache entry.
  Result<std::string> keep(const ContentHash& hash) { return get(hash, true); }
  // The access key of a linked data set's bucket.
  Result<std::string> key();

  void add_progress(std::uint64_t bytes);
  void restart_progress() { progress_ = {}; }
  // Records the transfer rate from the origin. Call it when all chunks have arrived.
  void note_speed();

 private:
  Result<std::string> get(const ContentHash& hash, bool keeps);

  const VolumeFill& fill_;
  VolumeCache::Entry& entry_;
  const UserVolumes* at_home_;
  TransferProgress progress_;
  Instant began_ = boot_now();
};

// Each fills the entry's folder, and returns the bytes that its files take.
Result<std::uint64_t> fill_files(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                 const VolumeIndex& index);
Result<std::uint64_t> fill_image(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                 const VolumeIndex& index);
Result<std::uint64_t> fill_link(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                const VolumeLink& link);

}  // namespace hansa::staging
