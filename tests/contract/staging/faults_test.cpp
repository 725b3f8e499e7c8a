#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/contract/staging/fault_story.hpp"

namespace hansa::staging {
namespace {

std::uint64_t number_from(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

// HANSA_STAGING_SEEDS=1000 plays as many; HANSA_STAGING_FROM=7 begins with the seed 7.
TEST(DiskFaults, LeaveNoResultMissingAndUntold) {
  const auto first = number_from("HANSA_STAGING_FROM", 1), seeds = number_from("HANSA_STAGING_SEEDS", 40);
  std::size_t results = 0, home = 0;
  for (auto seed = first; seed < first + seeds; ++seed) {
    const auto end = play_fault_story(seed);
    EXPECT_EQ(end.failure, "") << "again: HANSA_STAGING_SEEDS=1 HANSA_STAGING_FROM=" << seed
                               << " build/tests/staging_contract_test --gtest_filter=DiskFaults.*";
    results += end.results;
    home += end.home;
  }
  EXPECT_GT(home * 10, results * 7) << "most come home in spite of everything";
  RecordProperty("results", static_cast<int>(results));
  RecordProperty("home", static_cast<int>(home));
}

}  // namespace
}  // namespace hansa::staging
