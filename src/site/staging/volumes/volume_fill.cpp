#include "src/site/staging/volumes/volume_fill.hpp"

#include "src/site/staging/volumes/fill_source.hpp"

namespace hansa::staging {

// The volume must match the size and file count in the request, because limits and policy were checked against those.
static Result<std::uint64_t> fill_entry(const VolumeFill& fill, VolumeCache::Entry& entry) {
  const auto& volume = fill.volume;
  const bool is_at_home = fill.is_in_store || fill.origin == fill.options.self;
  FillSource source(fill, entry, is_at_home ? fill.store.holder_of(volume.hash) : nullptr);
  if (is_at_home && !source.is_at_home()) return volume_gone(volume.hash);
  const auto root = source.keep(volume.hash);
  if (!root) return root.error();
  if (const auto link = decode_link(*root)) {
    if (volume.kind != VolumeKind::dataset || link->bytes != volume.bytes || link->files != volume.files)
      return invalid_volume();
    return fill_link(fill, entry, source, *link);
  }
  const auto index = decode_index(*root);
  if (!index || index->bytes != volume.bytes || index->files != volume.files) return invalid_volume();
  return entry.is_image ? fill_image(fill, entry, source, *index) : fill_files(fill, entry, source, *index);
}

Status fill_cache(const VolumeFill& fill) {
  if (!fill.cache.folder_of(fill.owner_name(), fill.volume).empty()) return success();
  if (auto fits = fill.cache.estimate(fill.owner_name(), {fill.volume}); !fits)
    return overloaded(reason_of(fits.error()));
  const auto entry = fill.cache.begin(fill.owner_name(), fill.volume, fill.organisation);
  if (!entry) return entry.error();
  const auto bytes = fill_entry(fill, **entry);
  auto filled = bytes ? fill.cache.complete(**entry, *bytes) : bytes.error();
  if (!filled) fill.cache.abandon(**entry);
  return filled;
}

}  // namespace hansa::staging
