// Runs skopeo, which talks to registries and reads archives. Errors quote skopeo's message, and so the registry's.
#pragma once

#include <string>
#include <vector>

#include "src/files/images/fetch.hpp"
#include "src/files/images/oci.hpp"

namespace hansa::images {

struct Skopeo {
  const FetchOptions& options;
  Reference image;
  std::string work;      // a folder for its temporary files
  std::string platform;  // which to take from an index: "linux/arm64"

  Result<std::string> manifest() const;
  Result<std::string> config() const;
  // Copies the image into the OCI layout at `layout`. Blobs that are already there are not downloaded.
  Status copy(const ImageManifest& expected, const std::string& layout) const;
};

}  // namespace hansa::images
