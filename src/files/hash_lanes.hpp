// BLAKE2b-256 (RFC 7693) of four messages at once, one in each lane of an AVX2 register.
//
// One message can't keep the processor's vector units busy, and no library of the distribution hashes several. Used
// only to confirm hashes that libsodium computed elsewhere: a fault here could cost time, but accept nothing wrong.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "hansa/types/crypto.hpp"

namespace hansa::staging {

inline constexpr std::size_t hash_lanes = 4;

bool has_hash_lanes();

// Returns nullopt without has_hash_lanes(), or unless all messages have the same size, a multiple of 128 bytes.
std::optional<std::array<ContentHash, hash_lanes>> hash_side_by_side(
    const std::array<std::string_view, hash_lanes>& messages);

}  // namespace hansa::staging
