// An archive that the daemon reads for a user. It is untrusted, and skopeo runs with the daemon's rights.
//
// skopeo reads a Docker archive without unpacking it. A user without an account unpacks an OCI archive or a squashfs;
// skopeo gets only plain blobs and a manifest written anew, so that it follows no link and no address.
#pragma once

#include <string>

#include "src/files/images/fetch.hpp"

namespace hansa::images {

// Blocks. `options.cache` is an empty, private folder, and `options.progress` bounds what it holds.
// The image is called "archive/NAME". Of several architectures it takes the first that is wanted.
Result<Reference> open_uploaded_archive(const std::string& file, const std::string& name, const FetchOptions& options);

}  // namespace hansa::images
