// The hashes of a folder's files in their user's cache, so that unchanged files are read once.
#pragma once

#include <filesystem>
#include <string>

#include "src/files/volumes/volume_pack.hpp"

namespace hansa::staging {

std::string known_chunks_path(const std::string& cache_folder, const std::string& source);
// A file that can't be read or written only costs time.
KnownChunks load_known_chunks(const std::string& file);
void save_known_chunks(const std::filesystem::path& file, const KnownChunks& known);

}  // namespace hansa::staging
