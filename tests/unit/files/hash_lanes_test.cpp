#include "src/files/hash_lanes.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "src/files/chunk.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {
namespace {

TEST(HashLanes, GiveWhatLibsodiumGivesForEachMessage) {
  if (!has_hash_lanes()) GTEST_SKIP() << "this processor has no AVX2";
  for (const std::size_t size : {128, 256, 384, 65'536, 4 << 20}) {
    const auto bytes = noise(size + 300);
    std::array<std::string_view, hash_lanes> messages;
    for (std::size_t i = 0; i < hash_lanes; ++i) messages[i] = std::string_view(bytes).substr(77 * i, size);
    const auto hashes = hash_side_by_side(messages).value_or(std::array<ContentHash, hash_lanes>{});
    for (std::size_t i = 0; i < hash_lanes; ++i) EXPECT_EQ(hashes[i], chunk_hash(messages[i])) << size << " bytes";
  }
}

#if defined(__x86_64__)
TEST(HashLanes, AreUsedWhereTheCompilerFindsAvx2) {
  EXPECT_EQ(has_hash_lanes(), __builtin_cpu_supports("avx2") != 0);
}
#endif

TEST(HashLanes, TakeNoMessagesThatAreEmptyUnequalOrEndWithinABlock) {
  const std::string one(128, 'x'), two(256, 'x'), odd(130, 'x');
  EXPECT_FALSE(hash_side_by_side({}));
  EXPECT_FALSE(hash_side_by_side({two, two, one, two}));
  EXPECT_FALSE(hash_side_by_side({odd, odd, odd, odd}));
}

TEST(ChunksOpenedTogether, AreEachAcceptedOrRefusedAsAlone) {
  std::vector<std::string> bytes{std::string(chunk_bytes_max, 'a'), std::string(chunk_bytes_max, 'b'), "short"};
  const std::vector<std::string> frames{seal_chunk(bytes[0]), seal_chunk(bytes[1]), seal_chunk(bytes[2])};
  const std::vector<SealedChunk> kinds{{chunk_hash(bytes[0]), frames[0]},
                                       {chunk_hash(bytes[1]), frames[1]},
                                       {chunk_hash(bytes[2]), frames[2]},
                                       {chunk_hash(bytes[0]), frames[1]},  // what its neighbour's name says
                                       {chunk_hash(bytes[1]), "no frame"}};
  const std::vector<std::vector<std::size_t>> groups{{0, 1},       {0, 3},       {3, 0},         {0, 1, 1, 0},
                                                     {2, 4, 1, 0}, {4, 3, 2, 1}, {0, 1, 0, 1, 3}};
  for (const auto& group : groups) {
    std::vector<SealedChunk> chunks;
    for (const auto kind : group) chunks.push_back(kinds[kind]);
    const auto opened = open_chunks(chunks);
    for (std::size_t i = 0; i < group.size(); ++i) {
      ASSERT_EQ(opened[i].ok(), group[i] < bytes.size()) << testing::PrintToString(group) << " at " << i;
      EXPECT_TRUE(opened[i].ok() ? *opened[i] == bytes[group[i]] : opened[i].error().kind == ErrorKind::corrupt);
    }
  }
}

}  // namespace
}  // namespace hansa::staging
