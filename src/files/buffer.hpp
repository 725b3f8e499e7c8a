// Memory for a chunk that is about to be read or unpacked into it.
#pragma once

#include <cstddef>
#include <string>

namespace hansa::staging {

// As resize(), but the new bytes may be anything: the caller overwrites them, or cuts them off. Clearing 4 MiB first
// costs as much as filling them. There is room to spare for the heads that a frame and its envelope put before them.
void resize_to_fill(std::string& buffer, std::size_t size);

}  // namespace hansa::staging
