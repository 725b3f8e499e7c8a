#include "src/site/staging/checkpoints/torn_state.hpp"

#include <gtest/gtest.h>

#include "src/files/chunk.hpp"

namespace hansa::staging {
namespace {

// The run is killed in second 100.
struct TornState : ::testing::Test {
  static ManifestEntry saved(const std::string& path, std::uint64_t bytes, std::int64_t second) {
    ManifestEntry entry{.path = path, .size_bytes = bytes, .chunks = {chunk_hash(std::to_string(second))}};
    entry.modified_ns = second * 1'000'000'000;
    return entry;
  }
  bool is_torn(const ManifestEntry& left) const { return find_torn_file({{left}}, whole, killed) != nullptr; }

  Manifest whole{{saved("state/last.pt", 1'000, 10), saved("state/step-100/model.pt", 1'000, 10)}};
  KilledRun killed{.at = {100'000}, .rest = std::chrono::seconds(5), .has_recent_copy = true};
};

TEST_F(TornState, AFileThatWasWrittenJustBeforeTheKillIsTornWhateverItsSize) {
  EXPECT_TRUE(is_torn(saved("state/last.pt", 1'000, 99)));
  EXPECT_TRUE(is_torn(saved("state/new.pt", 2'000, 100)));
  EXPECT_FALSE(is_torn(saved("state/last.pt", 990, 94)));
}

TEST_F(TornState, ASaveThatStalledLongBeforeTheKillIsTornIfItHasShrunk) {
  EXPECT_TRUE(is_torn(saved("state/last.pt", 10, 80)));
}

TEST_F(TornState, NeitherALogNorAFileOfTheWholeCopyIsTorn) {
  EXPECT_FALSE(is_torn(saved("state/train.log", 1, 100)));
  whole.entries.push_back(saved("state/best.pt", 10, 98));
  EXPECT_FALSE(is_torn(whole.entries.back()));
}

TEST_F(TornState, WithoutARecentCopyOnlyAFileThatHasShrunkIsTorn) {
  killed.has_recent_copy = false;
  EXPECT_FALSE(is_torn(saved("state/last.pt", 990, 100)));
  EXPECT_FALSE(is_torn(saved("state/last.pt.tmp", 10, 100)));
  EXPECT_TRUE(is_torn(saved("state/last.pt", 500, 100)));
  EXPECT_TRUE(is_torn(saved("state/step-2000/model.pt", 0, 100)));
}

}  // namespace
}  // namespace hansa::staging
