// Prepares a user's archive for skopeo.
//
// skopeo unpacks an OCI archive anew at each call, and without root fails if the archive does not list its folders.
// Some versions of skopeo can't read what `docker save | gzip` writes.
#pragma once

#include <string>

#include "src/files/images/reference.hpp"

namespace hansa::images {

// Unpacks or uncompresses the archive below `work`, and returns a reference to that copy, with the same image name. If
// that is needless or fails, returns `archive` itself, so that skopeo reports what is wrong with it.
Reference opened_archive(const Reference& archive, const std::string& work);

}  // namespace hansa::images
