#include "src/scheduling/planner/pool_ledger.hpp"

#include <gtest/gtest.h>

#include "hansa/invariant.hpp"

#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

TEST(PoolLedger, PacksOntoTheFullestNodeThatFits) {
  PoolLedger ledger(gpu_pool(3));
  ledger.take(*ledger.place(gpus(1, 3)), at(10));
  const auto second = ledger.place(gpus(1, 4));
  ASSERT_TRUE(second);
  EXPECT_EQ(second->nodes, (std::vector<NodeShare>{{.node = 0, .accelerators = {4, 5, 6, 7}}}));
  ledger.take(*second, at(10));
  EXPECT_EQ(ledger.place(gpus(1, 2))->nodes.front().node, 1u);  // one accelerator is left on the first
  EXPECT_EQ(ledger.place(gpus(1, 1))->nodes, (std::vector<NodeShare>{{.node = 0, .accelerators = {3}}}));
}

TEST(PoolLedger, HasRoomExactlyForWhatItCanPlace) {
  PoolLedger ledger(gpu_pool(4));
  for (const auto taken : {8u, 5u, 4u, 2u}) {
    ledger.take(*ledger.place(gpus(1, taken)), at(10));
    for (std::uint32_t nodes = 1; nodes <= 5; ++nodes) {
      for (std::uint32_t each = 1; each <= 9; ++each)
        EXPECT_EQ(ledger.has_room(gpus(nodes, each)), ledger.place(gpus(nodes, each)).has_value());
    }
  }
}

TEST(PoolLedger, GivesAGangDistinctNodes) {
  PoolLedger ledger(gpu_pool(3));
  const auto gang = ledger.place(gpus(2, 2));
  ASSERT_TRUE(gang);
  EXPECT_EQ(gang->nodes, (std::vector<NodeShare>{{0, {0, 1}}, {1, {0, 1}}}));
  EXPECT_FALSE(ledger.place(gpus(4, 1)));
}

TEST(PoolLedger, AJobWithoutAcceleratorsGoesWhereTheFewestAreFree) {
  PoolLedger ledger(gpu_pool(2));
  ledger.take({.pool = "a100", .per_node = {.accelerators = 8, .cores = 8}, .nodes = {{1, {0, 1, 2, 3, 4, 5, 6, 7}}}},
              at(10));
  EXPECT_EQ(ledger.place({1, {.cores = 4}})->nodes.front().node, 1u);
}

TEST(PoolLedger, GivesNoNodeMoreThanItHasAndNoGangANodeTwice) {
  PoolLedger ledger(gpu_pool(2));
  const auto whole = *ledger.place(gpus(1, 8));
  auto twice = *ledger.place(gpus(2, 1));
  twice.nodes[1] = twice.nodes[0];
  EXPECT_THROW(ledger.take_free(twice, at(10)), InvariantFailed);
  ledger.take_free(whole, at(10));
  EXPECT_THROW(ledger.take_free(whole, at(10)), InvariantFailed);
  EXPECT_EQ(ledger.commitments().size(), 1u) << "nothing was entered of what failed";
}

TEST(PoolLedger, WhatIsGivenBackIsFreeAgain) {
  PoolLedger ledger(gpu_pool(2));
  const auto id = ledger.take(*ledger.place(gpus(2, 8)), at(10));
  EXPECT_EQ(ledger.units_free(), 0u);
  EXPECT_EQ(ledger.nodes_wholly_free(), 0u);
  ledger.give(id);
  ledger.give(id);
  EXPECT_EQ(ledger.units_free(), 16u);
  EXPECT_EQ(ledger.nodes_wholly_free(), 2u);
  EXPECT_TRUE(ledger.commitments().empty());
}

TEST(PoolLedger, WhatIsFoundBeyondANodesMeansLeavesItNothingAndIsGivenBackWhole) {
  PoolLedger ledger(gpu_pool(1));
  const Allocation found{
      .pool = "a100", .per_node = {.accelerators = 6, .cores = 60}, .nodes = {{0, {0, 1, 2, 3, 4, 5}}, {9, {0}}}};
  const auto first = ledger.take(found, at(10));
  EXPECT_TRUE(ledger.is_sound(first) == false) << "it names a node that is not there";
  const auto second = ledger.take(found, at(20));
  EXPECT_EQ(ledger.units_free(), 0u);
  ledger.give(first);
  EXPECT_EQ(ledger.free_on(0), (NodeResources{.accelerators = 2, .cores = 4, .memory_mib = 512 << 10}));
  EXPECT_EQ(ledger.place(gpus(1, 2))->nodes.front().accelerators, (std::vector<std::uint32_t>{6, 7}));
  ledger.give(second);
  EXPECT_EQ(ledger.nodes_wholly_free(), 1u);
}

}  // namespace
}  // namespace hansa::planner_test
