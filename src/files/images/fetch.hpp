// Fetches an image by its name, and stores it at the origin as volumes, one for each architecture.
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
  std::string cache;                     // a folder that only this user uses
  std::uint64_t kept_layer_bytes = 0;    // limit for cached layers, which later images need not fetch again
  std::vector<std::string> environment;  // for skopeo, which finds the user's registry logins through it
  std::string login_option;              // overrides those logins: "no-creds" or "authfile=FILE"
  std::set<std::string> architectures;   // to take from an image that has several
  std::uint64_t bytes_max = std::numeric_limits<std::uint64_t>::max();
  // How long to wait for a registry's first answer. A download may pause three times as long.
  std::chrono::seconds patience{20};
  // Called repeatedly during any wait; both numbers are 0 outside a download. Returning an error ends the fetch.
  std::function<Status(std::uint64_t bytes, std::uint64_t of)> progress = [](auto, auto) { return success(); };
};

// Looks up and uploads volumes at the origin, on behalf of the user.
struct VolumeSink {
  std::function<Result<Volume>(const ContentHash&)> find;
  std::function<Result<Volume>(const std::string& layout)> add;
};

// Returns the image's volumes, after downloading it if the origin lacks them. This and describe_image() block.
Result<std::vector<Volume>> fetch_image(Reference reference, const FetchOptions& options, const VolumeSink& sink);
// For a quote (--test-only): the volumes that fetch_image() would return, without hashes. Downloads no layer.
Result<std::vector<Volume>> describe_image(Reference reference, const FetchOptions& options);

}  // namespace hansa::images
