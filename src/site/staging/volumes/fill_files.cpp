// Brings a data set or an environment into the cache. It writes each byte once, and fetches only what the cache lacks.
#include <unordered_set>

#include "src/files/links_and_holes.hpp"
#include "src/files/volumes/volume_layout.hpp"
#include "src/site/staging/volumes/fill_source.hpp"

namespace hansa::staging {
namespace {

class FilesFiller : private VolumeFill {
 public:
  FilesFiller(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source, const VolumeIndex& index)
      : VolumeFill(fill), entry_(entry), source_(source), index_(index) {}

  Status run() {
    if (auto fetched = fetch_list(); !fetched) return fetched;
    places_ = CachedFiles::find_places(entry_.folder, volume.hash, true);
    relatives_ = cache.borrow_relatives(entry_, *places_);
    auto done = plan();
    if (done) done = lay_out();
    cache.return_relatives(relatives_, done.ok());
    if (done) source_.note_speed();
    return done;
  }

 private:
  Status for_parts(const std::function<Status(const VolumePart&)>& visit) {
    return for_each_part(index_, std::bind_front(&FillSource::keep, &source_), visit);
  }

  // Fetches the file list, and reserves cache room for it in steps: a list of millions of files is large itself.
  Status fetch_list() {
    constexpr std::uint64_t step_bytes = 16u << 20;
    for (const auto& part : index_.parts) source_.want({part, chunk_bytes_max});
    return for_parts([this, reserved = std::uint64_t{0}](const VolumePart&) mutable {
      if (download.bytes_fetched() < reserved + step_bytes) return success();
      reserved = download.bytes_fetched();
      return cache.reserve(entry_, 0, reserved, 0);
    });
  }

  Status plan() {
    const auto base = std::ranges::find_if(relatives_, &VolumeCache::Relative::is_base);
    std::uint64_t shared = 0;
    const auto count_shared = [&](const VolumePart& part) {
      for (auto file = part.entries.begin(); const auto& content : contents_of(part)) {
        if (base->files.lists_equal(*file, content)) shared += file->bytes + file_overhead_bytes;
        ++file;
      }
      return success();
    };
    if (auto counted = base != relatives_.end() ? for_parts(count_shared) : success(); !counted) return counted;
    if (auto reserved = cache.reserve_beside(entry_, relatives_, laid_out_bytes(volume), shared); !reserved)
      return reserved;
    for (auto& relative : relatives_) {
      if (relative.is_replaced) relative.files.release_all_but(*places_);
    }
    return want_missing();
  }

  Status want_missing() {
    std::unordered_set<std::uint64_t> seen{sample_of(zero_chunk().hash)};
    return for_parts([&](const VolumePart& part) {
      for (const auto& chunk : part.chunks) {
        const auto lists_it = [&](const VolumeCache::Relative& each) { return each.files.lists(chunk.hash); };
        if (seen.insert(sample_of(chunk.hash)).second && std::ranges::none_of(relatives_, lists_it))
          source_.want(chunk);
      }
      return success();
    });
  }

  Status lay_out() {
    auto folder = make_folder(entry_.files_folder());
    if (!folder) return folder.error();
    CachedFiles written(entry_.folder, places_);
    VolumeLayout layout(std::move(*folder), volume.kind, [&](const ContentHash& hash) {
      auto bytes = read(hash, written);
      if (bytes) source_.add_progress(bytes->size());
      return bytes;
    });
    layout.share_files(std::bind_front(&FilesFiller::link, this));
    return for_parts(std::bind_front(&VolumeLayout::add, &layout));
  }

  bool link(const VolumeEntry& file, const FileContent& content, int folder, const char* name) {
    const auto links = [&](VolumeCache::Relative& each) { return each.files.link_equal(file, content, folder, name); };
    if (download.is_stopped() || std::ranges::none_of(relatives_, links)) return false;
    source_.add_progress(file.bytes);
    return true;
  }

  Result<std::string> read(const ContentHash& hash, CachedFiles& written) {
    if (auto wanted = source_.may_go_on(); !wanted) return wanted.error();
    if (hash == zero_chunk().hash) return std::string(zero_chunk().bytes);
    const bool is_repeated = !read_.insert(sample_of(hash)).second;
    if (auto bytes = is_repeated ? written.read(hash) : std::nullopt) return std::move(*bytes);
    for (auto& relative : relatives_) {
      auto bytes = relative.files.read(hash);
      if (bytes && relative.is_replaced) relative.files.release(hash);
      if (bytes) return std::move(*bytes);
    }
    return source_.read(hash);
  }

  VolumeCache::Entry& entry_;
  FillSource& source_;
  const VolumeIndex& index_;
  std::shared_ptr<const ChunkPlaces> places_;
  std::vector<VolumeCache::Relative> relatives_;
  std::unordered_set<std::uint64_t> read_;  // the first 8 bytes of the hash of each chunk read so far
};

}  // namespace

Result<std::uint64_t> fill_files(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                 const VolumeIndex& index) {
  if (auto filled = FilesFiller(fill, entry, source, index).run(); !filled) return filled.error();
  return laid_out_bytes(fill.volume);
}

}  // namespace hansa::staging
