#include "src/files/images/fetch.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "hansa/types/architecture.hpp"
#include "messages/images.hpp"
#include "src/files/files.hpp"
#include "src/files/images/archive.hpp"
#include "src/files/images/fetch_cache.hpp"
#include "src/files/images/skopeo.hpp"
#include "src/files/images/squash_file.hpp"

namespace hansa::images {
namespace {

// "x86_64" for "linux/amd64"; empty for a platform that no pool can have.
std::string architecture_for(std::string_view platform) {
  return std::string(platform.starts_with("linux/") ? architecture_named(platform.substr(6)) : "");
}

// A cache key from inode, size and ctime. It stands in for the digest, which takes long for a large archive.
Result<std::string> archive_version(const std::string& path) {
  struct stat file {};
  if (::access(path.c_str(), R_OK) != 0 || ::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) {
    const int error = file.st_mode == 0 ? errno : S_ISDIR(file.st_mode) ? EISDIR : ESPIPE;
    return usage_error(reason_of(staging::file_error(ReasonCode::path_not_read, path, error)));
  }
  auto version = std::to_string(file.st_ino);
  for (const auto number : {file.st_size, file.st_ctim.tv_sec, file.st_ctim.tv_nsec})
    version += " " + std::to_string(number);
  return version;
}

class ImageFetch {
 public:
  ImageFetch(Reference image, const FetchOptions& options, const VolumeSink* sink)
      : image_(std::move(image)), options_(options), sink_(sink), cache_(options) {}

  Result<std::vector<Volume>> run() {
    if (auto opened = open_cache(); !opened) return opened.error();
    if (auto held = still_held(); !held.empty()) return held;
    const auto taken = image_.is_squash_file() ? take_squash_file() : take_with_skopeo();
    cache_.sweep();
    if (!taken) return taken.error();
    if (sink_ != nullptr) cache_.remember(volumes_);
    return volumes_;
  }

 private:
  Status take_with_skopeo() {
    if (image_.is_archive()) image_ = opened_archive(image_, cache_.work());
    if (auto resolved = resolve(cache_.work()); !resolved) return resolved;
    const auto manifest = parse_manifest(manifest_text_);
    if (!manifest) return manifest.error();
    return manifest->manifests.empty() ? take({options_, image_, cache_.work()}, *manifest)
                                       : take_wanted(manifest->manifests);
  }

  // A squashfs file has no manifest, so the image gets the digest of its generated config, which covers its files.
  Status take_squash_file() {
    if (sink_ == nullptr) {
      const auto bytes = check_squash_file(image_);
      return bytes ? add({.bytes = *bytes}, platform_of_this_machine()) : bytes.error();
    }
    const auto layout = cache_.work() + "/layout";
    if (auto converted = convert_squash_file(image_, layout, options_); !converted) return converted;
    return upload(layout);
  }

  // Fetches the manifest once and pins the image to its digest, so that a tag that moves does not affect this fetch.
  Status resolve(const std::string& work) {
    if (!manifest_text_.empty()) return success();
    auto text = Skopeo{options_, image_, work}.manifest();
    if (!text) return text.error();
    manifest_text_ = std::move(*text);
    if (image_.digest.empty()) image_.digest = digest_of(manifest_text_);
    return image_.digest == digest_of(manifest_text_) ? success() : Status(malformed("manifest"));
  }

  Status open_cache() {
    const bool is_tag = !image_.is_archive() && image_.digest.empty();
    if (auto resolved = is_tag ? resolve(options_.cache) : success(); !resolved) return resolved;
    const auto file = image_.transport == "oci" ? image_.path + "/index.json" : image_.path;
    auto key = image_.is_archive() ? archive_version(file) : std::string();
    if (!key) return key.error();
    for (const auto& architecture : options_.architectures) *key += " " + architecture;
    return cache_.open(*key + " " + image_.source() + (sink_ != nullptr ? "" : " described"));
  }

  // The volumes of an earlier fetch of this image. Empty unless the origin still holds all of them for this user.
  std::vector<Volume> still_held() const {
    if (sink_ == nullptr) return {};
    auto volumes = cache_.remembered();
    for (auto& volume : volumes) {
      const auto held = sink_->find(volume.hash);
      if (!held) return {};
      volume.bytes = held->bytes;
      if (!image_.is_archive()) volume.name = image_.name();
    }
    return volumes;
  }

  Status take_wanted(const std::vector<Descriptor>& index) {
    auto wanted = options_.architectures;
    std::string offered;
    for (const auto& entry : index) {
      offered += (offered.empty() ? "" : ", ") + entry.platform;
      if (wanted.erase(architecture_for(entry.platform)) == 0) continue;
      if (auto taken = take_entry(entry); !taken) return taken;
    }
    return volumes_.empty() ? Status(no_platform(offered)) : success();
  }

  // Fetches one platform's image of a multi-platform index. For an archive, skopeo can't show its manifest first.
  Status take_entry(const Descriptor& entry) {
    Skopeo skopeo{options_, image_, cache_.work(), entry.platform};
    if (image_.is_archive()) return take(skopeo, {});
    skopeo.image.digest = entry.digest;
    const auto text = skopeo.manifest();
    const auto manifest = text ? parse_manifest(*text) : text.error();
    if (!manifest) return manifest.error();
    if (!manifest->manifests.empty() || digest_of(*text) != entry.digest) return malformed("index");
    return take(skopeo, *manifest);
  }

  Status take(const Skopeo& skopeo, const ImageManifest& manifest) {
    if (manifest.bytes() > options_.bytes_max)
      return refusal({ReasonCode::image_too_large, {{"bytes", manifest.bytes()}, {"most_bytes", options_.bytes_max}}});
    return sink_ != nullptr ? download(skopeo, manifest) : describe(skopeo, manifest);
  }

  Status describe(const Skopeo& skopeo, const ImageManifest& manifest) {
    const auto text = skopeo.config();
    const auto config = text ? parse_image_config(*text) : text.error();
    return config ? add({.bytes = manifest.bytes()}, config->platform) : config.error();
  }

  Status download(const Skopeo& skopeo, const ImageManifest& manifest) {
    const auto layout = cache_.work() + "/" + std::to_string(volumes_.size());
    if (!image_.is_archive()) cache_.lend_layers(manifest, layout);
    if (auto copied = skopeo.copy(manifest, layout); !copied) return copied;
    if (!image_.is_archive()) cache_.keep_layers(manifest, layout);
    return upload(layout);
  }

  Status upload(const std::string& layout) {
    const auto copy = read_layout(layout);
    if (!copy) return copy.error();
    if (image_.digest.empty()) image_.digest = copy->manifest.config.digest;
    const auto volume = sink_->add(layout);
    return volume ? add(*volume, copy->config.platform) : volume.error();
  }

  Status add(Volume volume, const std::string& platform) {
    volume.kind = VolumeKind::image;
    volume.name = image_.name();
    volume.architecture = architecture_for(platform);
    if (volume.architecture.empty()) return no_platform(platform);
    volumes_.push_back(std::move(volume));
    return success();
  }

  Error no_platform(const std::string& offered) const {
    return refusal({ReasonCode::image_no_platform, {{"image", image_.repository()}, {"platforms", offered}}});
  }

  Reference image_;
  const FetchOptions& options_;
  const VolumeSink* sink_;
  FetchCache cache_;
  std::string manifest_text_;
  std::vector<Volume> volumes_;
};

}  // namespace

Result<std::vector<Volume>> fetch_image(Reference reference, const FetchOptions& options, const VolumeSink& sink) {
  return ImageFetch(std::move(reference), options, &sink).run();
}

Result<std::vector<Volume>> describe_image(Reference reference, const FetchOptions& options) {
  return ImageFetch(std::move(reference), options, nullptr).run();
}

}  // namespace hansa::images
