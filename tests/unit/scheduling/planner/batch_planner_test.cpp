#include "src/scheduling/planner/batch_planner.hpp"

#include <gtest/gtest.h>

#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa {
namespace {

using namespace planner_test;

RunKey foreign(std::uint64_t number) {
  return {.job = {.number = (1ull << 62) | number}, .epoch = {1}};
}

Allocation whole_node(std::uint32_t node, std::uint32_t cores = 64) {
  return {.pool = "cpu", .per_node = {.cores = cores}, .nodes = {{.node = node}}};
}

LoadReported quiet(bool others_wait = false) {
  return {.pools = {{.pool = "cpu", .nodes_usable = 2, .others_wait = others_wait}}};
}

class BatchPlannerTest : public ::testing::Test {
 protected:
  BatchPlanner planner{{cpu_pool(2)}, {.ahead_max = 2}};
  const Ask node{.cores = 64};
};

TEST_F(BatchPlannerTest, WhatFitsIsHandedOverAndTheRestWaitsHere) {
  for (const std::uint64_t i : {1, 2, 3}) planner.put(ready(i, node));
  EXPECT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  EXPECT_TRUE(planner.starts(at(1)).empty());
  planner.remove(run(1));
  EXPECT_EQ(numbers(planner.starts(at(2))), (Numbers{3}));
}

TEST_F(BatchPlannerTest, RunsKeepTheirNodesAndPlacesWhileAPoolGoesAndReturnsLarger) {
  for (const std::uint64_t i : {1, 2, 3, 4}) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  planner.learn({.offer = LoadReported::Offer{}}, at(1));
  EXPECT_TRUE(planner.starts(at(1)).empty());
  EXPECT_FALSE(planner.expected_start(run(3), at(1)));
  planner.learn({.offer = LoadReported::Offer{.pools = {cpu_pool(3)}}}, at(2));
  const auto started = planner.starts(at(2));
  ASSERT_EQ(numbers(started), (Numbers{3}));
  EXPECT_EQ(started[0].allocation, whole_node(2));
}

TEST_F(BatchPlannerTest, APoolsOverheadTakesRoomAndIsNoPartOfTheJob) {
  auto pool = cpu_pool(2);
  pool.sizing.overhead.cores = 1;
  planner.learn({.offer = LoadReported::Offer{.pools = {pool}}}, at(0));
  const Ask half{.cores = 32};
  EXPECT_FALSE(planner.estimate(*ask(node), at(0)));
  EXPECT_EQ(planner.estimate(*ask(half), at(0)).value().shape.per_node.cores, 32u);
  for (const std::uint64_t i : {1, 2, 3}) planner.put(ready(i, half));
  const auto started = planner.starts(at(0));
  ASSERT_EQ(numbers(started), (Numbers{1, 2}));
  EXPECT_EQ(started[1].allocation, whole_node(1, 32));
}

TEST_F(BatchPlannerTest, BehindEachRunOfAKindThatWasBriefTwoMoreStandInLine) {
  for (std::uint64_t i = 1; i <= 9; ++i) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  planner.learn_run_time(*ask(node), std::chrono::seconds(1));
  planner.remove(run(1));
  EXPECT_EQ(numbers(planner.starts(at(1))), (Numbers{3, 4, 5}));
  EXPECT_TRUE(planner.starts(at(2)).empty());
}

TEST_F(BatchPlannerTest, NoRunStandsInLineBehindOneThatTurnsOutToBeLong) {
  planner.learn_run_time(*ask(node), std::chrono::seconds(1));
  for (const std::uint64_t i : {1, 2}) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  for (const std::uint64_t i : {3, 4}) planner.put(ready(i, node));
  EXPECT_TRUE(planner.starts(at(60)).empty());
  planner.learn_run_time(*ask(node), std::chrono::seconds(600));
  planner.remove(run(1));
  EXPECT_EQ(numbers(planner.starts(at(600))), (Numbers{3}));
}

TEST_F(BatchPlannerTest, AnOperatorWhoWantsNoRunInLineGetsNoneBehindBriefOnesEither) {
  BatchPlanner strict({cpu_pool(1)}, {.ahead_max = 0});
  strict.learn_run_time(*ask(node), std::chrono::seconds(1));
  for (const std::uint64_t i : {1, 2, 3}) strict.put(ready(i, node));
  EXPECT_EQ(numbers(strict.starts(at(0))), (Numbers{1}));
}

TEST_F(BatchPlannerTest, JobsOfOthersTakeRoom) {
  auto load = quiet();
  load.uses = {{foreign(1), true, whole_node(0), at(500)}, {foreign(2), true, whole_node(1), at(300)}};
  planner.learn(load, at(0));
  planner.put(ready(1, node));
  EXPECT_TRUE(planner.starts(at(0)).empty());
  EXPECT_EQ(planner.estimate(*ask(node), at(0))->start, at(500));
  planner.learn(quiet(), at(1));
  EXPECT_EQ(numbers(planner.starts(at(1))), (Numbers{1}));
}

TEST_F(BatchPlannerTest, WhereOthersStandInLineTheFirstOfOursStandThereToo) {
  auto load = quiet(true);
  load.uses = {{foreign(1), true, whole_node(0), at(500)}, {foreign(2), true, whole_node(1), at(300)}};
  planner.learn(load, at(0));
  for (const std::uint64_t i : {1, 2, 3}) planner.put(ready(i, node, at(static_cast<std::int64_t>(i))));
  const auto handed = planner.starts(at(5));
  EXPECT_EQ(numbers(handed), (Numbers{1, 2}));
  EXPECT_EQ(handed[0].allocation.pool, "cpu");
  EXPECT_EQ(handed[0].allocation.nodes.size(), 1u);
  EXPECT_TRUE(planner.starts(at(6)).empty());
}

TEST_F(BatchPlannerTest, ARunThatStandsInLineTakesNoUnits) {
  planner.put(ready(1, node));
  ASSERT_EQ(planner.starts(at(0)).size(), 1u);
  auto load = quiet();
  load.waits = {{run(1), at(900)}};
  planner.learn(load, at(1));
  EXPECT_EQ(planner.digest(at(1))[0].largest_nodes, 1u);  // it is taken to start at once, for a while
  planner.learn(load, at(20));
  EXPECT_EQ(planner.digest(at(20))[0].largest_nodes, 2u);
  EXPECT_EQ(planner.expected_start(run(1), at(20)), at(900));
  EXPECT_TRUE(planner.starts(at(21)).empty());
}

TEST_F(BatchPlannerTest, ARunThatARuleBarsTakesNoUnitsAndIsNotExpectedToStartUntilTheRuleIsLifted) {
  for (const std::uint64_t i : {1, 2}) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  auto load = quiet();
  for (const std::string reason : {"PartitionTimeLimit", "QOSMaxGRESPerJob", "Priority"}) {
    load.waits = {{.run = run(1), .reason = reason}, {.run = run(2), .reason = reason}};
    planner.learn(load, at(20));
    const bool is_barred = reason != "Priority";
    EXPECT_EQ(planner.estimate(*ask(node), at(20))->start, at(20)) << reason;
    EXPECT_EQ(planner.expected_start(run(1), at(20)) == end_of_time, is_barred) << reason;
  }
}

TEST_F(BatchPlannerTest, BarredAndHeldRunsLeaveTheirPlacesInTheBatchSystemsLineToOthers) {
  auto load = quiet(true);
  load.uses = {{foreign(1), true, whole_node(0), at(900)}, {foreign(2), true, whole_node(1), at(900)}};
  planner.learn(load, at(0));
  for (const std::uint64_t i : {1, 2, 3, 4, 5}) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  load.waits = {{.run = run(1), .reason = "PartitionTimeLimit"}, {.run = run(2), .reason = "JobHeldAdmin"}};
  planner.learn(load, at(20));
  EXPECT_EQ(numbers(planner.starts(at(20))), (Numbers{3, 4}));
}

TEST_F(BatchPlannerTest, ARunThatWaitsOnItsNodeKeepsItsUnits) {
  for (const std::uint64_t i : {1, 2, 3}) planner.put(ready(i, node));
  ASSERT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  auto load = quiet();
  load.uses = {{run(1), false, whole_node(0), at(900)}};
  load.waits = {{.run = run(1), .reason = "ContainerCreating"}};
  planner.learn(load, at(20));
  EXPECT_TRUE(planner.starts(at(20)).empty());
}

TEST_F(BatchPlannerTest, ARunIsWhereTheBatchSystemPutIt) {
  planner.put(ready(1, node));
  ASSERT_EQ(planner.starts(at(0)).size(), 1u);
  auto load = quiet();
  load.uses = {{run(1), false, whole_node(1), at(3600)}, {foreign(2), true, whole_node(0), at(100)}};
  planner.learn(load, at(1));
  EXPECT_EQ(planner.digest(at(1))[0].units_free, 0u);
  planner.remove(run(1));
  EXPECT_EQ(planner.digest(at(2))[0].units_free, 64u);
}

TEST_F(BatchPlannerTest, WithoutAnyUsableNodeThereIsNoEstimateAndNoHold) {
  auto load = quiet();
  load.pools[0].nodes_usable = 0;
  load.uses = {{foreign(1), true, whole_node(0), end_of_time}, {foreign(2), true, whole_node(1), end_of_time}};
  planner.learn(load, at(0));
  EXPECT_FALSE(planner.estimate(*ask(node), at(0)));
  EXPECT_FALSE(planner.hold(bid(1), ask(node), at(0), at(2)));
  planner.learn(quiet(), at(1));
  EXPECT_TRUE(planner.hold(bid(2), ask(node), at(1), at(3)));
}

TEST_F(BatchPlannerTest, TheLaterOfBothEstimatesCounts) {
  auto load = quiet(true);
  load.pools[0].small = at(60);
  load.pools[0].middle = at(120);
  load.pools[0].large = at(900);
  planner.learn(load, at(0));
  EXPECT_EQ(planner.estimate(*ask({.cores = 1}), at(0))->start, at(60));
  EXPECT_EQ(planner.estimate(*ask({.cores = 20}), at(0))->start, at(120));
  EXPECT_EQ(planner.estimate(*ask({.nodes = 2, .cores = 64}), at(0))->start, at(900));
  EXPECT_FALSE(planner.hold(bid(1), ask({.cores = 1}), at(0), at(2)));
  EXPECT_EQ(planner.digest(at(0))[0].units_free, 0u);
  EXPECT_GE(planner.digest(at(0))[0].wait_large_s, 900u);
}

TEST_F(BatchPlannerTest, ARunThatCameBackIsHandedOverAgain) {
  planner.put(ready(1, node));
  ASSERT_EQ(planner.starts(at(0)).size(), 1u);
  planner.put(ready(1, node));
  EXPECT_EQ(numbers(planner.starts(at(1))), (Numbers{1}));
}

TEST_F(BatchPlannerTest, OnlyWhatEndsBeforeAReservationIsPromisedItsNodes) {
  auto load = quiet();
  for (const std::uint32_t i : {0, 1})
    load.reserved_later.push_back({at(600), {foreign(i), true, whole_node(i), at(900)}});
  planner.learn(load, at(0));
  auto request = ask(node);
  request.edit().resources.time_limit = std::chrono::seconds(601);
  EXPECT_EQ(planner.estimate(*request, at(0))->start, at(900));
  EXPECT_FALSE(planner.hold({}, request, at(0), at(2)));
  EXPECT_EQ(planner.digest(at(0)).front().units_free, 0u);
  request.edit().resources.time_limit = std::chrono::seconds(500);
  EXPECT_EQ(planner.estimate(*request, at(0))->start, at(0));
  EXPECT_TRUE(planner.hold({}, request, at(0), at(2)));
}

TEST_F(BatchPlannerTest, ARunThatTheBatchSystemHoldsHasNoExpectedStart) {
  planner.put(ready(1, node));
  planner.starts(at(0));
  auto load = quiet();
  for (const std::string reason : {"JobHeldAdmin", "Priority"}) {
    load.waits = {{.run = run(1), .reason = reason}};
    planner.learn(load, at(20));
    EXPECT_EQ(planner.expected_start(run(1), at(20)).has_value(), reason == "Priority");
  }
}

}  // namespace
}  // namespace hansa
