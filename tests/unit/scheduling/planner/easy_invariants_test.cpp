// What easy_planner.hpp guarantees, broken on purpose: the step ends with the sentence of its invariant.
#include <gtest/gtest.h>

#include "tests/support/broken_invariant.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa {

// Reaches into the planner, because no call can break these rules.
struct InsideView {
  // Units that no run and no bid accounts for.
  static void take(EasyPlanner& planner, const Shape& shape, Instant end) {
    auto& ledger = planner.ledgers_.front();
    ledger.take_free(*ledger.place(shape), end);
  }
  static void say_that_all_have_started(EasyPlanner& planner) { planner.check_heads(true); }
  static void forget_when_holds_end(EasyPlanner& planner) { planner.holds_by_end_.clear(); }
};

namespace planner_test {
namespace {

using test::broken_by;

// Node 0 is busy for an hour, and the head waits for both.
EasyPlanner with_a_head() {
  EasyPlanner planner({gpu_pool(2)});
  planner.put(ready(1, {.gpus = 8}));
  planner.put(ready(2, {.nodes = 2, .gpus = 8}, at(1)));
  planner.starts(at(1));
  return planner;
}

TEST(EasyPlannerInvariants, AHeadsReservedStartNeverMovesLater) {
  auto planner = with_a_head();
  EXPECT_EQ(planner.reserved_start(0), at(3601));
  InsideView::take(planner, gpus(1, 8), at(7200));
  planner.put(ready(3, {.gpus = 1}, at(2)));
  EXPECT_EQ(broken_by([&] { planner.starts(at(2)); }), "a head's reserved start never moves later (2)");
}

TEST(EasyPlannerInvariants, ARunFoundAfterARestartMayDelayAHead) {
  auto planner = with_a_head();
  planner.occupy(
      run(9), ask({.gpus = 8, .limit = hours(2)}),
      {.pool = "a100", .per_node = {.accelerators = 8, .cores = 1}, .nodes = {{1, {0, 1, 2, 3, 4, 5, 6, 7}}}}, at(2));
  EXPECT_EQ(broken_by([&] { planner.starts(at(2)); }), "");
  EXPECT_EQ(planner.reserved_start(0), at(7202));
}

TEST(EasyPlannerInvariants, ARunThatFindsRoomIsStartedInItsTurn) {
  EasyPlanner planner({gpu_pool(1)});
  planner.put(ready(1, {.gpus = 8}));
  planner.digest(at(0));  // looks at the line and starts nothing
  EXPECT_EQ(broken_by([&] { InsideView::say_that_all_have_started(planner); }),
            "a run that finds room is started in its turn (3)");
}

TEST(EasyPlannerInvariants, WhatIsHeldIsGivenBackAtItsTime) {
  EasyPlanner planner({gpu_pool(2)});
  ASSERT_TRUE(planner.hold(bid(1), ask({.gpus = 8}), at(0), at(10)));
  InsideView::forget_when_holds_end(planner);
  planner.put(ready(1, {.gpus = 8}));
  EXPECT_EQ(broken_by([&] { planner.starts(at(20)); }), "what is held is given back at its time (4)");
}

TEST(EasyPlannerInvariants, OnlyWhatRunsOrIsHeldTakesUnits) {
  EasyPlanner planner({gpu_pool(2)});
  InsideView::take(planner, gpus(1, 4), at(10));
  EXPECT_EQ(broken_by([&] { planner.hold(bid(1), ask({.gpus = 8}), at(0), at(10)); }),
            "only what runs or is held takes units (4)");
}

}  // namespace
}  // namespace planner_test
}  // namespace hansa
