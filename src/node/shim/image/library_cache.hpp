// Lets the programs of an image find the driver's libraries through the image's ld.so.cache.
//
// LD_LIBRARY_PATH can't do that well. A script may set it anew, and it overrides the libraries that a program bundles.
// It remains for images without a cache, such as those with musl.
#pragma once

#include <string>
#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// `driver` is what the image gets of the host, and `folders` are where its libraries lie in the image.
void make_libraries_known(const std::vector<Bind>& driver, const std::vector<std::string>& folders, RunSpec& spec);

// NVIDIA's images bring a forward-compatible libcuda for older drivers. If the image's is newer than `driver_version`,
// this puts it first in the search order and returns true.
bool prefer_compat(const std::string& driver_version, RunSpec& spec);

class LibraryCache {
 public:
  // Construct it before the image is entered. `scratch` is a folder that is readable inside the image.
  LibraryCache(const RunSpec& spec, const std::string& scratch, bool has_layer);

  const std::vector<Bind>& mounts() const { return mounts_; }
  // Runs the host's ldconfig. Call it inside the image. Root runs it as the job's user. Returns an error, or "".
  std::string rebuild() const;

 private:
  const RunSpec& spec_;
  std::vector<Bind> mounts_;
  std::string settings_;  // empty: the cache stays as it is
  std::string output_;
  Fd program_;
  Fd copy_;  // mounted over the cache of an image without a layer
};

}  // namespace hansa
