// Calls of skopeo, which speaks with registries and reads archives. Errors carry its words, and so the registry's.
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
  // Into an OCI layout. Blobs that are there already are not fetched.
  Status copy(const ImageManifest& expected, const std::string& layout) const;
};

}  // namespace hansa::images
