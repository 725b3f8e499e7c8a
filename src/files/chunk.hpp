// A chunk: up to 4 MiB of a file, named by the BLAKE2b-256 of its bytes, stored and carried as one zstd frame.
//
// Whoever takes a chunk from outside (a peer, a client) goes through open_chunk, which reads no more than
// chunk_bytes_max whatever the frame claims and returns only bytes that are what the name says. What was checked so
// before it was written to our own disk is read back with reopen_chunk: the frame's own checksum tells whether it is
// still what was written, at a fraction of the price of hashing it again.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/files/hash_lanes.hpp"

namespace hansa::staging {

ContentHash chunk_hash(std::string_view bytes);

// `bytes` are at most chunk_bytes_max.
std::string seal_chunk(std::string_view bytes);

// An Error of kind corrupt when the frame is damaged, holds other bytes than `hash` names, or more than a chunk may.
Result<std::string> open_chunk(const ContentHash& hash, std::string_view zstd);

struct SealedChunk {
  ContentHash hash;
  std::string_view zstd;
};

// open_chunk for each. Up to `hash_lanes` whole chunks are hashed in the time of one and a half.
std::vector<Result<std::string>> open_chunks(std::span<const SealedChunk> chunks);
bool opens_quicker_with_others(std::string_view zstd);

// open_chunk for a frame from our own disk: by its checksum when it has one, else by the hash.
Result<std::string> reopen_chunk(const ContentHash& hash, std::string_view zstd);

}  // namespace hansa::staging
