#include <gtest/gtest.h>

#include "src/scheduling/planner/batch_planner.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

LoadReported::Use cards_of_others(std::uint64_t key, std::uint32_t node, std::uint32_t count, bool is_down = false) {
  return {.run = run(key),
          .foreign = true,
          .allocation = {"a100", {.accelerators = count}, {{.node = node}}},
          .is_down = is_down};
}

TEST(UnitCounts, UnitsThatAreHeldForABidAreNotFreeAndNotUsed) {
  EasyPlanner planner({gpu_pool(1)});
  planner.put(ready(1, {.gpus = 3}));
  planner.starts(at(0));
  ASSERT_TRUE(planner.hold(bid(1), ask({.gpus = 5}), at(0), at(9)));
  EXPECT_EQ(planner.digest(at(0))[0].units_free, 0u);
  EXPECT_EQ(planner.digest(at(0))[0].counts, (UnitCounts{3, 0}));
}

TEST(UnitCounts, AJobOnADrainingNodeIsUseAndOnlyTheRestOfTheNodeIsUnavailable) {
  BatchPlanner planner({gpu_pool(3)});
  auto reserved = cards_of_others(3, 0, 8);
  reserved.reservation = "repair";
  planner.learn(
      {.uses = {cards_of_others(1, 0, 3), cards_of_others(2, 0, 8, true), reserved, cards_of_others(4, 1, 1, true)}},
      at(0));
  EXPECT_EQ(planner.digest(at(0))[0].counts, (UnitCounts{3, 5 + 1}));
}

TEST(UnitCounts, AFullNodeThatGoesDownChangesFromUsedToUnavailable) {
  BatchPlanner planner({gpu_pool(1)});
  planner.learn({.uses = {cards_of_others(1, 0, 8)}}, at(0));
  planner.learn({.uses = {cards_of_others(1, 0, 8, true)}}, at(1));
  EXPECT_EQ(planner.digest(at(1))[0].counts, (UnitCounts{0, 8}));
}

TEST(UnitCounts, ARentalOrAReservationCountsOnlyOnceItHasBegun) {
  BatchPlanner planner({gpu_pool(2)});
  planner.learn({.reserved_later = {{at(600), cards_of_others(1, 1, 8)}}}, at(0));
  planner.close_nodes({{"a100", {0}, at(60), at(9'000)}});
  EXPECT_EQ(planner.digest(at(0))[0].counts, (UnitCounts{0, 0}));
  EXPECT_EQ(planner.digest(at(61))[0].counts, (UnitCounts{0, 8}));
}

}  // namespace
}  // namespace hansa::planner_test
