// From the name of an image to volumes at the origin, one for each architecture.
//
// The registry is asked once for the digest of a tag; all else is fetched by that digest. Nothing is fetched when the
// origin still holds what an earlier fetch gave it.
#pragma once

#include <chrono>
#include <functional>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/volume.hpp"
#include "src/files/images/reference.hpp"

namespace hansa::images {

struct FetchOptions {
  std::string cache;                     // a folder of this user alone
  std::uint64_t kept_layer_bytes = 0;    // in it, so that the next image fetches only its new layers
  std::vector<std::string> environment;  // of skopeo, which finds the user's logins by it
  std::string login_option;              // instead of those: "no-creds" or "authfile=FILE"
  std::set<std::string> architectures;   // to take from an image that has several
  std::uint64_t bytes_max = std::numeric_limits<std::uint64_t>::max();
  // For a registry's first answer. A download may pause three times as long.
  std::chrono::seconds patience{20};
  // Called while anything is awaited, with zeros outside a download. An error ends the fetch.
  std::function<Status(std::uint64_t bytes, std::uint64_t of)> progress = [](auto, auto) { return success(); };
};

// The origin, as the user sees it.
struct VolumeSink {
  std::function<Result<Volume>(const ContentHash&)> find;
  std::function<Result<Volume>(const std::string& layout)> add;
};

// These block.
Result<std::vector<Volume>> fetch_image(Reference reference, const FetchOptions& options, const VolumeSink& sink);
// For a quote: the same volumes without their hashes. No layer is fetched.
Result<std::vector<Volume>> describe_image(Reference reference, const FetchOptions& options);

}  // namespace hansa::images
