// Asks the kernel for a read lease (F_SETLEASE), to learn whether any process has a file open for writing.
#pragma once

#include <cstdint>

namespace hansa::staging {

enum class Lease : std::uint8_t {
  granted,  // nobody has the file open for writing, nor a map that can write to it
  refused,
  unknown,  // only a file's owner may ask, and NFS refuses leases for other reasons too
};

// `file` must be open only for reading. The lease is given back at once.
Lease try_lease(int file);

}  // namespace hansa::staging
