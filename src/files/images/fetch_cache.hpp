// What fetches leave for later ones, in a folder that may be deleted at any time:
//   fetches/KEY/volumes  the volumes that an image became
//   fetches/KEY/work     temporary files of a running fetch, which holds fetches/KEY/lock
//   blobs/sha256/        layers from registries
#pragma once

#include <string>
#include <vector>

#include "src/base/os/fd.hpp"
#include "src/files/images/fetch.hpp"
#include "src/files/images/oci.hpp"

namespace hansa::images {

class FetchCache {
 public:
  explicit FetchCache(const FetchOptions& options) : options_(options) {}
  FetchCache(const FetchCache&) = delete;
  FetchCache& operator=(const FetchCache&) = delete;
  ~FetchCache();

  // Call this first, and once. It waits for another fetch with the same key, so parallel submissions fetch only once.
  Status open(const std::string& key);
  std::string work() const { return entry_ + "/work"; }

  // The volumes that remember() stored under this key. Only their hashes, names and architectures are filled in.
  std::vector<Volume> remembered() const;
  void remember(const std::vector<Volume>& volumes) const;

  void lend_layers(const ImageManifest& manifest, const std::string& layout) const;
  void keep_layers(const ImageManifest& manifest, const std::string& layout) const;
  // Removes what killed fetches left, and what is old or beyond the limit.
  void sweep() const;

 private:
  const FetchOptions& options_;
  std::string entry_;
  Fd lock_;
};

}  // namespace hansa::images
