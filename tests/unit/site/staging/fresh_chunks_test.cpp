#include "src/site/staging/store/fresh_chunks.hpp"

#include <gtest/gtest.h>

#include "src/files/chunk.hpp"

namespace hansa::staging {
namespace {

TEST(FreshChunks, AreThereOnceForEachWhoWaits) {
  FreshChunks fresh(4);
  fresh.put(chunk_hash("a"), "a", 2);
  EXPECT_EQ(fresh.take(chunk_hash("a")), "a");
  EXPECT_EQ(fresh.take(chunk_hash("a")), "a");
  EXPECT_FALSE(fresh.take(chunk_hash("a")));
}

TEST(FreshChunks, ThatNobodyWaitsForAreNotKept) {
  FreshChunks fresh(4);
  fresh.put(chunk_hash("a"), "a", 0);
  EXPECT_FALSE(fresh.take(chunk_hash("a")));
}

TEST(FreshChunks, AboveTheBoundGoOldestFirst) {
  FreshChunks fresh(2);
  for (const auto* bytes : {"a", "b", "c"}) fresh.put(chunk_hash(bytes), bytes, 1);
  EXPECT_FALSE(fresh.take(chunk_hash("a")));
  EXPECT_EQ(fresh.take(chunk_hash("b")), "b");
  EXPECT_EQ(fresh.take(chunk_hash("c")), "c");
}

}  // namespace
}  // namespace hansa::staging
