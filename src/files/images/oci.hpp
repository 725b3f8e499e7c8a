// The documents of an OCI image: index, manifest and config. They come from registries and peers, so none is trusted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::images {

inline constexpr std::size_t document_bytes_max = 1u << 20;
inline constexpr std::size_t layers_max = 512;

struct Descriptor {
  std::string digest;
  std::uint64_t bytes = 0;
  std::string media_type;
  std::string platform;  // in an index: "linux/amd64"

  std::string path() const { return "blobs/sha256/" + digest.substr(digest.find(':') + 1); }
};

// An index has `manifests`; the manifest of one image has a config and layers.
struct ImageManifest {
  std::vector<Descriptor> manifests;
  Descriptor config;
  std::vector<Descriptor> layers;

  std::uint64_t bytes() const;
};
// Refuses parts that lie at other addresses ("urls"): skopeo would connect to them.
Result<ImageManifest> parse_manifest(std::string_view text);

struct ImageConfig {
  std::string platform;
  std::vector<std::string> environment;  // NAME=VALUE
};
Result<ImageConfig> parse_image_config(std::string_view text);

struct LayoutImage {
  ImageManifest manifest;
  ImageConfig config;
  std::string config_text;
};
Result<LayoutImage> read_layout(const std::string& folder);

// Makes a folder that holds the blobs of `manifest` an OCI layout, in which the image is called "image".
Status write_layout(const std::string& folder, const ImageManifest& manifest);

Error malformed(std::string_view part);

}  // namespace hansa::images
