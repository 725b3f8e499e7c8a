#include "src/staging/volumes/volume_fill.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "messages/transfers.hpp"
#include "src/bundle/volumes/volume_layout.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/transfer/progress.hpp"
#include "src/staging/volumes/disk_space.hpp"

namespace hansa::staging {
namespace {

class CacheFiller : private VolumeFill {
 public:
  CacheFiller(const VolumeFill& fill, VolumeCache::Entry& entry) : VolumeFill(fill), entry_(entry) {}

  Status run() {
    if (is_in_store || origin == options.self) {
      at_home_ = store.holder_of(volume.hash);
      if (at_home_ == nullptr) return volume_gone(volume.hash);
    }
    const auto index = read_index(volume.hash, std::bind_front(&CacheFiller::read, this));
    if (!index) return index.error();
    // Limits and policy were asked about the request's figures.
    if (index->bytes != volume.bytes || index->files != volume.files) return invalid_volume();
    if (auto reserved = reserve(); !reserved) return reserved;
    const auto folder = entry_.is_image ? layout_folder() : entry_.files_folder();
    const auto began = boot_now();
    if (auto written = lay_out(*index, folder); !written) return written;
    note_speed(boot_now() - began);
    const auto bytes = entry_.is_image ? unpack_with_room(*index) : laid_out_bytes(volume);
    return bytes ? cache.complete(entry_, *bytes) : bytes.error();
  }

 private:
  std::string layout_folder() const { return entry_.folder + "/layout"; }

  // An image's layers may push other volumes out. Other chunks are kept only where there is room anyway.
  Status reserve() {
    const auto files = laid_out_bytes(volume);
    const auto both = files + volume.bytes;
    keeps_chunks_ = at_home_ == nullptr && (entry_.is_image || cache.has_spare_room(both)) &&
                    cache.reserve(entry_, files, volume.bytes, both).ok();
    return keeps_chunks_ ? success() : cache.reserve(entry_, files, 0, files);
  }

  Result<std::string> read(const ContentHash& hash) {
    if (download.is_stopped()) return internal_error(ReasonCode::transfer_stopped);
    if (at_home_ != nullptr) {
      auto chunk = at_home_->read(volume.hash, hash);
      if (!chunk) return chunk.error();
      return std::move(chunk->bytes);
    }
    cache.take_chunk(entry_, hash);
    auto bytes = download.read(entry_.chunks_folder(), hash);
    if (bytes && keeps_chunks_) cache.note_chunk(entry_, hash);
    if (!keeps_chunks_) ::unlink(entry_.chunk_path(hash).c_str());
    return bytes;
  }

  Result<std::string> read_content(const ContentHash& hash) {
    auto bytes = read(hash);
    if (bytes && progress_.add(bytes->size(), std::chrono::seconds(1))) on_progress(progress_.bytes_here);
    return bytes;
  }

  Status lay_out(const VolumeIndex& index, const std::string& path) {
    auto folder = make_folder(path);
    if (!folder) return folder.error();
    VolumeLayout layout(std::move(*folder), volume.kind, std::bind_front(&CacheFiller::read_content, this));
    return for_each_part(index, std::bind_front(&CacheFiller::read, this), [&](const VolumePart& part) {
      for (const auto& chunk : part.chunks) {
        if (at_home_ == nullptr && !cache.take_chunk(entry_, chunk.hash)) download.want(chunk);
      }
      return layout.add(part);
    });
  }

  // A small transfer measures the round trip, and one that found most of its chunks here measures the disk.
  void note_speed(Duration elapsed) {
    const auto bytes = download.bytes_fetched();
    if (bytes >= (1u << 20) && bytes >= volume.bytes / 2 && elapsed > Duration{0} && !download.was_interrupted())
      cache.note_speed(origin, static_cast<double>(bytes) / seconds(elapsed));
  }

  // An image does not tell its unpacked size. If the disk runs full, it gets twice the room and another try.
  Result<std::uint64_t> unpack_with_room(const VolumeIndex& index) {
    constexpr std::uint64_t usual_growth = 3;
    cache.free_disk(usual_growth * volume.bytes);
    while (true) {
      auto bytes = unpack_image(layout_folder());
      if (bytes || bytes.error().kind != ErrorKind::overloaded || download.is_stopped()) return bytes;
      if (!cache.free_disk(2 * free_disk_bytes(entry_.folder))) return bytes;
      progress_ = {};
      if (auto written = lay_out(index, layout_folder()); !written) return written.error();
    }
  }

  Result<std::uint64_t> unpack_image(const std::string& layout) {
    if (!options.unpack_image) return internal_error(ReasonCode::site_runs_no_images);
    on_progress(volume.bytes);
    const auto target = make_folder(entry_.files_folder());
    if (!target) return target.error();
    ::fchmod(target->get(), 0755);
    auto bytes = options.unpack_image(layout, entry_.files_folder(), download.is_stopped());
    remove_volume_tree(layout);
    return bytes;
  }

  VolumeCache::Entry& entry_;
  const UserVolumes* at_home_ = nullptr;
  bool keeps_chunks_ = false;
  TransferProgress progress_;
};

}  // namespace

Status fill_cache(const VolumeFill& fill) {
  if (!fill.cache.folder_of(fill.origin, fill.volume).empty()) return success();
  if (auto fits = fill.cache.estimate(fill.origin, {fill.volume}); !fits) return overloaded(reason_of(fits.error()));
  const auto entry = fill.cache.begin(fill.origin, fill.volume, fill.organisation);
  if (!entry) return entry.error();
  auto filled = CacheFiller(fill, **entry).run();
  if (!filled) fill.cache.abandon(**entry);
  return filled;
}

}  // namespace hansa::staging
