// Caches the chunk hashes of a folder's files in the user's cache folder, so that unchanged files are not read again.
#pragma once

#include <sys/stat.h>

#include <array>
#include <filesystem>
#include <string>

#include "src/files/volumes/volume_pack.hpp"

namespace hansa::staging {

// Differs after each change of a file, if prepare_to_remember() has agreed.
using VolumeStamp = std::array<std::int64_t, 6>;
VolumeStamp volume_stamp(const struct stat& facts);
// Such a file's hashes must not be cached: it could change again within this clock tick and keep its timestamps.
bool changed_just_now(const struct stat& facts);
// Call this after taking a file's stamp and before reading the file. If it returns false, the hashes must not be
// cached: a write through a memory map could change the file and keep its timestamps.
bool prepare_to_remember(int file);

std::string known_chunks_path(const std::string& cache_folder, const std::string& source);
// Both functions ignore errors: without the cache, packing only takes longer.
KnownChunks load_known_chunks(const std::string& file);
void save_known_chunks(const std::filesystem::path& file, const KnownChunks& known);

}  // namespace hansa::staging
