// The encoded size of a job's manifest. It matters because the whole manifest must fit into one message, the award. A
// file takes about 55 bytes plus its path; 9 of those bytes are its modification time.
#pragma once

#include <cstddef>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// The size that encode(Manifest) would produce, computed without depending on the codec.
std::size_t encoded_bytes(const Manifest& manifest);

// Shortens the manifest by removing modification times. Files then get the time at which they are unpacked.
void drop_times(Manifest& manifest);

}  // namespace hansa::staging
