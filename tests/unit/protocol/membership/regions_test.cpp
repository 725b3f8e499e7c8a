#include "tests/unit/protocol/membership/regions.hpp"

#include <gtest/gtest.h>

namespace hansa::testing {
namespace {

TEST(Regions, AChangeReachesOtherRegionsInTheSumOverItsOwn) {
  Regions grid(3, 5, {});
  grid.settle();
  const auto units = grid.grow(7);
  EXPECT_FALSE(grid.all_know(7, units));
  grid.run_for(std::chrono::seconds(40));
  EXPECT_TRUE(grid.all_know(7, units));
  for (const int by : {0, 4, 10, 13}) EXPECT_EQ(grid.sum_seen(by, 1), 6u) << by;
}

TEST(Regions, ASiteThatDiedCountsNoLongerInTheSum) {
  Regions grid(3, 5, {});
  grid.settle();
  grid.kill(7);
  grid.run_for(std::chrono::seconds(60));
  for (const int by : {0, 4, 10, 13}) EXPECT_EQ(grid.sum_seen(by, 1), 4u) << by;
}

TEST(Regions, AllSitesOfAProcessHoldOneCopyOfARecord) {
  Federation flat(4, 1);
  flat.run_for(std::chrono::seconds(60));
  for (const int by : {1, 2, 3}) EXPECT_EQ(&*flat.at(by).find(site(0))->record, flat.at(0).own_record()) << by;
}

}  // namespace
}  // namespace hansa::testing
