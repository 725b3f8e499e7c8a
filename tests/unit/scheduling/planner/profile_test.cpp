#include "src/scheduling/planner/profile.hpp"

#include <gtest/gtest.h>

#include <random>

#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

PoolLedger busy_until(std::vector<std::int64_t> ends) {
  PoolLedger ledger(gpu_pool(static_cast<std::uint32_t>(ends.size())));
  for (const auto end : ends) ledger.take(*ledger.place({1, {.accelerators = 8, .cores = 1}}), at(end));
  return ledger;
}

TEST(Profile, FindsTheFirstGapThatIsLongEnough) {
  Profile profile(busy_until({10, 20}), at(0));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(100), at(0)).start, at(10));
  EXPECT_EQ(profile.earliest(gpus(2, 8), seconds(100), at(0)).start, at(20));
  EXPECT_EQ(profile.earliest(gpus(3, 8), seconds(1), at(0)).start, end_of_time);
  profile.reserve(profile.earliest(gpus(2, 8), seconds(10), at(30)));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(20), at(0)).start, at(10));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(21), at(0)).start, at(40));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(5), at(22)).start, at(22));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(5), at(32)).start, at(40));
}

TEST(Profile, WhatIsOverdueIsExpectedToEndNow) {
  EXPECT_EQ(Profile(busy_until({10}), at(50)).earliest(gpus(1, 8), seconds(1), at(50)).start, at(50));
}

TEST(Profile, FreeAcceleratorsOnSeveralNodesAreNoFreeNode) {
  PoolLedger ledger(gpu_pool(3));
  for (const auto end : {100, 200, 300}) ledger.take(*ledger.place(gpus(1, 5)), at(end));
  const Profile profile(ledger, at(0));
  EXPECT_EQ(profile.earliest(gpus(3, 3), seconds(1), at(0)).start, at(0));
  EXPECT_EQ(profile.earliest(gpus(1, 8), seconds(1), at(0)).start, at(100));
  EXPECT_EQ(profile.earliest(gpus(2, 4), seconds(1), at(0)).start, at(200));
}

TEST(Profile, OneThatFollowsStartsAndEndsBooksLikeOneThatIsBuiltAnew) {
  std::mt19937 random(1);
  const auto up_to = [&](std::uint32_t most) { return static_cast<std::uint32_t>(1 + random() % most); };
  PoolLedger ledger(gpu_pool(12));
  Profile kept(ledger, at(0));
  for (std::int64_t second = 0; second < 500; ++second) {
    if (const auto place = ledger.place(gpus(up_to(3), up_to(8)))) {
      ledger.take(*place, at(second + up_to(40)));
    } else {
      ledger.give(ledger.commitments().begin()->first);
    }
    kept.update(ledger, at(second));
    Profile fresh(ledger, at(second));
    for (int job = 0; job < 5; ++job) {
      const auto shape = gpus(up_to(12), up_to(8));
      const auto expected = fresh.earliest(shape, seconds(up_to(30)), at(second));
      const auto found = kept.earliest(shape, expected.length, at(second));
      ASSERT_EQ(found.start, expected.start) << second;
      ASSERT_TRUE(std::ranges::is_permutation(found.nodes, expected.nodes)) << second;
      fresh.reserve(expected);
      kept.reserve(found);
    }
  }
}

TEST(NodeGroups, TenThousandNodesWithOneWideJobAreTwoGroups) {
  PoolLedger ledger(gpu_pool(10'000));
  ledger.take(*ledger.place(gpus(4'000, 8)), at(10));
  NodeGroups groups(ledger.pool());
  groups.update(ledger, at(0));
  EXPECT_EQ(std::ranges::count_if(groups.all(), [](const auto& group) { return !group.nodes.empty(); }), 2);
}

}  // namespace
}  // namespace hansa::planner_test
