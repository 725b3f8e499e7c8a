// How long the list of a job's files is on its way: it travels whole, within the job's award, in one message.
//
// A file takes about 55 bytes and its path: 9 of them are its time.
#pragma once

#include <cstddef>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// As encode(Manifest) writes it, without the codec.
std::size_t encoded_bytes(const Manifest& manifest);

// Makes the list shorter: files then get the time at which they are unpacked.
void drop_times(Manifest& manifest);

}  // namespace hansa::staging
