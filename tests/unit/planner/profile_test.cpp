#include "src/scheduling/planner/profile.hpp"

#include <gtest/gtest.h>

#include "tests/unit/planner/helpers.hpp"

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

}  // namespace
}  // namespace hansa::planner_test
