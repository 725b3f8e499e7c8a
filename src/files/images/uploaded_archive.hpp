// An archive that the daemon reads for a user. It is untrusted, and skopeo runs with the daemon's rights.
//
// skopeo reads a Docker archive without unpacking it. An OCI archive or a squashfs is first unpacked under an unused
// user id. skopeo then gets only regular files and a rewritten manifest, so it can't be led to a link or a URL.
#pragma once

#include <string>

#include "src/files/images/fetch.hpp"

namespace hansa::images {

// Returns the upload as the image "archive/NAME", preferring one of `options.architectures`. Blocks. `options.cache`
// must be an empty, private folder; `options.progress` should return an error when that folder grows too large.
Result<Reference> open_uploaded_archive(const std::string& file, const std::string& name, const FetchOptions& options);

}  // namespace hansa::images
