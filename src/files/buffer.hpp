// Resizes the buffer that a chunk is about to be read or unpacked into.
#pragma once

#include <cstddef>
#include <string>

namespace hansa::staging {

// Like resize(), but leaves the new bytes uninitialised: clearing 4 MiB costs as much as filling them. The caller
// overwrites them or cuts them off. Spare capacity is reserved for the headers of a frame and its envelope.
void resize_to_fill(std::string& buffer, std::size_t size);

}  // namespace hansa::staging
