// Prepares a user's archive for skopeo.
//
// skopeo unpacks an OCI archive anew for each question, and as an ordinary user fails on one that has no entries for
// its folders. Some of its versions can't read what `docker save | gzip` writes.
#pragma once

#include <string>

#include "src/files/images/reference.hpp"

namespace hansa::images {

// The same image under the same name, unpacked or uncompressed below `work`. Where that is needless or fails, it is the
// archive itself, and skopeo says what is wrong with it.
Reference opened_archive(const Reference& archive, const std::string& work);

}  // namespace hansa::images
