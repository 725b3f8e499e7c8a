// Brings an image into the cache. Its layers are kept beside the unpacked files, for other images that share them.
#include <sys/stat.h>

#include "messages/transfers.hpp"
#include "src/files/volumes/volume_layout.hpp"
#include "src/site/staging/volumes/fill_source.hpp"

namespace hansa::staging {
namespace {

class ImageFiller : private VolumeFill {
 public:
  ImageFiller(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source)
      : VolumeFill(fill), entry_(entry), source_(source) {}

  Result<std::uint64_t> run(const VolumeIndex& index) {
    const auto files = laid_out_bytes(volume);
    keeps_layers_ = !source_.is_at_home() && cache.reserve(entry_, files, volume.bytes, files + volume.bytes).ok();
    if (auto reserved = keeps_layers_ ? success() : cache.reserve(entry_, files, 0, files); !reserved)
      return reserved.error();
    if (auto written = lay_out(index); !written) return written.error();
    source_.note_speed();
    return unpack_with_room(index);
  }

 private:
  std::string layout_folder() const { return entry_.folder + "/layout"; }

  Result<std::string> read_content(const ContentHash& hash) {
    auto bytes = keeps_layers_ ? source_.keep(hash) : source_.read(hash);
    if (bytes) source_.add_progress(bytes->size());
    return bytes;
  }

  Status lay_out(const VolumeIndex& index) {
    auto folder = make_folder(layout_folder());
    if (!folder) return folder.error();
    VolumeLayout layout(std::move(*folder), volume.kind, std::bind_front(&ImageFiller::read_content, this));
    return for_each_part(index, std::bind_front(&FillSource::keep, &source_), [&](const VolumePart& part) {
      for (const auto& chunk : part.chunks) source_.want(chunk);
      return layout.add(part);
    });
  }

  // An image does not state its unpacked size. If the disk fills up, double the free space and try again.
  Result<std::uint64_t> unpack_with_room(const VolumeIndex& index) {
    constexpr std::uint64_t usual_growth = 3;
    cache.free_disk(usual_growth * volume.bytes);
    while (true) {
      auto bytes = unpack_image(layout_folder());
      if (bytes || bytes.error().kind != ErrorKind::overloaded || download.is_stopped()) return bytes;
      if (!cache.free_disk(2 * free_disk_bytes(entry_.folder))) return bytes;
      source_.restart_progress();
      if (auto written = lay_out(index); !written) return written.error();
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
  FillSource& source_;
  bool keeps_layers_ = false;
};

}  // namespace

Result<std::uint64_t> fill_image(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                 const VolumeIndex& index) {
  return ImageFiller(fill, entry, source).run(index);
}

}  // namespace hansa::staging
