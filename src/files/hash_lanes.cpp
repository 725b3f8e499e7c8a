#include "src/files/hash_lanes.hpp"

#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>
#endif

#include <algorithm>
#include <cstdint>
#include <cstring>

namespace hansa::staging {

#if defined(__x86_64__)
namespace {

using Messages = std::array<std::string_view, hash_lanes>;
using Word [[gnu::vector_size(32)]] = std::uint64_t;  // the same word of each message
using WordBytes [[gnu::vector_size(32)]] = std::uint8_t;
using Block = std::array<Word, 16>;
using HashState = std::array<Word, 8>;

constexpr std::size_t block_bytes = 128;
constexpr std::size_t rounds = 12;
constexpr std::uint64_t parameters = 0x01010000 | sizeof(ContentHash::bytes);  // no key, no tree

constexpr std::array<std::uint64_t, 8> initial_words{0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b,
                                                     0xa54ff53a5f1d36f1, 0x510e527fade682d1, 0x9b05688c2b3e6c1f,
                                                     0x1f83d9abfb41bd6b, 0x5be0cd19137e2179};

// RFC 7693, section 2.7: the order in which a round takes the words of a block.
constexpr std::array<std::array<std::uint8_t, 16>, 10> schedule{{
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
    {14, 10, 4, 8, 9, 15, 13, 6, 1, 12, 0, 2, 11, 7, 5, 3},
    {11, 8, 12, 0, 5, 2, 15, 13, 10, 14, 3, 6, 7, 1, 9, 4},
    {7, 9, 3, 1, 13, 12, 11, 14, 2, 6, 5, 10, 4, 0, 15, 8},
    {9, 0, 5, 7, 2, 4, 10, 15, 14, 1, 11, 12, 6, 8, 3, 13},
    {2, 12, 6, 10, 0, 11, 8, 3, 4, 13, 7, 5, 15, 14, 1, 9},
    {12, 5, 1, 15, 14, 13, 4, 10, 0, 7, 6, 3, 9, 2, 8, 11},
    {13, 11, 7, 14, 12, 1, 3, 9, 5, 0, 15, 4, 8, 6, 2, 10},
    {6, 15, 14, 9, 11, 3, 0, 8, 12, 2, 13, 7, 1, 4, 10, 5},
    {10, 2, 8, 4, 7, 6, 1, 5, 15, 11, 9, 14, 3, 12, 13, 0},
}};

// Rotates each word by whole bytes, which takes a single shuffle instruction.
template <std::size_t Bytes, std::size_t... Place>
[[gnu::target("avx2"), gnu::always_inline]] inline Word rotate_bytes(Word word, std::index_sequence<Place...>) {
  const auto bytes = reinterpret_cast<WordBytes>(word);
  return reinterpret_cast<Word>(__builtin_shufflevector(bytes, bytes, (Place / 8 * 8 + (Place + Bytes) % 8)...));
}

// G of RFC 7693, section 3.1, on four columns or diagonals. They are interleaved, as each step awaits the one before.
template <std::size_t Slant>
[[gnu::target("avx2"), gnu::always_inline]] inline void mix(Block& v, const Block& block, const std::uint8_t* order) {
  constexpr std::make_index_sequence<sizeof(Word)> places;
#pragma GCC unroll 8
  for (std::size_t step = 0; step < 8; ++step) {
    const std::size_t i = step % 4;
    const bool is_first = step < 4;
    Word& a = v[i];
    Word& b = v[4 + (i + Slant) % 4];
    Word& c = v[8 + (i + 2 * Slant) % 4];
    Word& d = v[12 + (i + 3 * Slant) % 4];
    a += block[order[2 * i + step / 4]] + b;
    d = is_first ? rotate_bytes<4>(d ^ a, places) : rotate_bytes<2>(d ^ a, places);
    c += d;
    b ^= c;
    b = is_first ? rotate_bytes<3>(b, places) : (b + b) | b >> 63;
  }
}

[[gnu::target("avx2"), gnu::always_inline]] inline void read_block(const Messages& messages, std::size_t offset,
                                                                   Block& block) {
  for (std::size_t word = 0; word < block.size(); word += hash_lanes) {
    std::array<Word, hash_lanes> rows{};
#pragma GCC unroll 4
    for (std::size_t lane = 0; lane < hash_lanes; ++lane)
      std::memcpy(&rows[lane], messages[lane].data() + offset + 8 * word, sizeof(Word));
    const Word even01 = __builtin_shufflevector(rows[0], rows[1], 0, 4, 2, 6);
    const Word odd01 = __builtin_shufflevector(rows[0], rows[1], 1, 5, 3, 7);
    const Word even23 = __builtin_shufflevector(rows[2], rows[3], 0, 4, 2, 6);
    const Word odd23 = __builtin_shufflevector(rows[2], rows[3], 1, 5, 3, 7);
    block[word] = __builtin_shufflevector(even01, even23, 0, 1, 4, 5);
    block[word + 1] = __builtin_shufflevector(odd01, odd23, 0, 1, 4, 5);
    block[word + 2] = __builtin_shufflevector(even01, even23, 2, 3, 6, 7);
    block[word + 3] = __builtin_shufflevector(odd01, odd23, 2, 3, 6, 7);
  }
}

// The compression function F of RFC 7693, section 3.2, for the block at `offset`.
[[gnu::target("avx2")]] void compress(HashState& state, const Messages& messages, std::size_t offset) {
  Block block;
  read_block(messages, offset, block);
  Block v;
#pragma GCC unroll 8
  for (std::size_t i = 0; i < state.size(); ++i) {
    v[i] = state[i];
    v[8 + i] = Word{} + initial_words[i];
  }
  v[12] ^= offset + block_bytes;
  if (offset + block_bytes == messages.front().size()) v[14] = ~v[14];
#pragma GCC unroll 12
  for (std::size_t round = 0; round < rounds; ++round) {
    const auto& order = schedule[round % schedule.size()];
    mix<0>(v, block, order.data());
    mix<1>(v, block, order.data() + 8);
  }
#pragma GCC unroll 8
  for (std::size_t i = 0; i < state.size(); ++i) state[i] ^= v[i] ^ v[8 + i];
}

[[gnu::target("avx2")]] std::array<ContentHash, hash_lanes> hash_blocks(const Messages& messages) {
  HashState state;
  for (std::size_t i = 0; i < state.size(); ++i) state[i] = Word{} + initial_words[i];
  state[0] ^= parameters;
  for (std::size_t offset = 0; offset < messages.front().size(); offset += block_bytes)
    compress(state, messages, offset);
  std::array<ContentHash, hash_lanes> hashes;
  for (std::size_t lane = 0; lane < hash_lanes; ++lane) {
    const Word digest{state[0][lane], state[1][lane], state[2][lane], state[3][lane]};
    std::memcpy(hashes[lane].bytes.data(), &digest, sizeof digest);
  }
  return hashes;
}

// Avoids __builtin_cpu_supports, which runs CPUID at every program start: CPUID is slow in a virtual machine.
[[gnu::target("xsave")]] bool has_avx2() {
  constexpr unsigned vector_registers = 0b110;  // the bits of XCR0 that say that the kernel saves SSE and AVX state
  unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
  if (__get_cpuid(1, &eax, &ebx, &ecx, &edx) == 0 || (ecx & bit_OSXSAVE) == 0) return false;
  if ((_xgetbv(0) & vector_registers) != vector_registers) return false;
  return __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) != 0 && (ebx & bit_AVX2) != 0;
}

}  // namespace

bool has_hash_lanes() {
  static const bool has = has_avx2();
  return has;
}

std::optional<std::array<ContentHash, hash_lanes>> hash_side_by_side(const Messages& messages) {
  const auto size = messages.front().size();
  const bool fit = size > 0 && size % block_bytes == 0 &&
                   std::all_of(messages.begin(), messages.end(), [&](auto each) { return each.size() == size; });
  if (!fit || !has_hash_lanes()) return std::nullopt;
  return hash_blocks(messages);
}
#else
bool has_hash_lanes() {
  return false;
}

std::optional<std::array<ContentHash, hash_lanes>> hash_side_by_side(const std::array<std::string_view, hash_lanes>&) {
  return std::nullopt;
}
#endif

}  // namespace hansa::staging
