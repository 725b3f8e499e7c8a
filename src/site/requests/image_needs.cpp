#include "src/site/requests/image_needs.hpp"

#include "src/files/images/oci.hpp"
#include "src/files/volumes/volume_list.hpp"

namespace hansa {
namespace {

// Reads a JSON file of an image from its volume. Empty if the file is missing or too large.
std::string read_document(const ContentHash& volume, const std::string& path, const staging::ReadChunk& read) {
  std::string text;
  const auto take_from = [&](const staging::VolumePart& part) -> Status {
    std::uint64_t skipped = 0;
    auto file = part.entries.begin();
    for (; file != part.entries.end() && file->path != path; ++file) skipped += file->bytes;
    if (file == part.entries.end() || file->bytes > images::document_bytes_max) return success();
    for (const auto& chunk : part.chunks) {
      if (text.size() == file->bytes) break;
      if (skipped < chunk.bytes) {
        const auto bytes = read(chunk.hash);
        if (!bytes || bytes->size() != chunk.bytes) return staging::invalid_volume();
        text += bytes->substr(skipped, file->bytes - text.size());
      }
      skipped -= std::min<std::uint64_t>(skipped, chunk.bytes);
    }
    return success();
  };
  const auto index = staging::read_index(volume, read);
  return index && staging::for_each_part(*index, read, take_from) ? text : "";
}

Result<images::ImageConfig> config_of(const ContentHash& image, const staging::UserVolumes& store) {
  const auto read = [&](const ContentHash& hash) -> Result<std::string> {
    auto chunk = store.read(image, hash);
    return chunk ? Result<std::string>(std::move(chunk->bytes)) : chunk.error();
  };
  const auto index = images::parse_manifest(read_document(image, "index.json", read));
  if (!index || index->manifests.empty()) return images::malformed("index");
  const auto manifest = images::parse_manifest(read_document(image, index->manifests.front().path(), read));
  if (!manifest) return manifest.error();
  return images::parse_image_config(read_document(image, manifest->config.path(), read));
}

}  // namespace

CudaNeed ImageNeeds::need_of(const ContentHash& image, const staging::UserVolumes& store) {
  constexpr std::size_t known_max = 1'000;
  std::unique_lock lock(mutex_);
  if (const auto known = known_.find(image); known != known_.end()) return known->second;
  lock.unlock();
  const auto config = config_of(image, store);
  if (!config) return {};
  lock.lock();
  if (known_.size() >= known_max) known_.clear();
  return known_[image] = cuda_need_in(config->environment);
}

// A variant's image gets an entry even if it needs nothing, so that it does not inherit the need of the job's image.
void ImageNeeds::add_to(JobRequest& request, const staging::UserVolumes& store) {
  if (request.resources.per_node.accelerators == 0 && request.resources.pflops == 0) return;
  std::vector<CudaNeed> needs;
  for (const auto& volume : request.volumes) {
    if (volume.kind != VolumeKind::image || std::ranges::count(needs, volume.model, &CudaNeed::model) > 0) continue;
    needs.push_back(need_of(volume.hash, store));
    needs.back().model = volume.model;
  }
  if (std::ranges::any_of(needs, &CudaNeed::version)) request.resources.card.edit().cuda = std::move(needs);
}

}  // namespace hansa
