// Entries of a manifest in GNU tar's format. An archive is sent while it is made, and its length is known beforehand.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

inline constexpr std::size_t tar_block_bytes = 512;

// An entry is its header, its content, and the padding for the content's size. Two empty blocks end an archive.
std::string tar_header(const ManifestEntry& entry);
std::string tar_padding(std::uint64_t bytes);

}  // namespace hansa::staging
