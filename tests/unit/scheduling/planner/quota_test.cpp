#include <gtest/gtest.h>

#include <random>

#include "src/scheduling/planner/batch_planner.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa {
namespace {

using namespace planner_test;

class PoolWithQuota : public ::testing::Test {
 protected:
  static PoolLimit of_gpus(std::uint32_t count, Instant until = end_of_time) {
    return {.most = {.resources = {.accelerators = count, .cores = 100}, .parts = 100}, .until = until};
  }
  void limit(std::vector<PoolLimit> limits, std::vector<LoadReported::Use> uses = {}) {
    planner.learn({.uses = std::move(uses), .pools = {{.pool = "a100", .limits = std::move(limits)}}}, at(0));
  }

  BatchPlanner planner{{gpu_pool(4)}};
};

TEST_F(PoolWithQuota, AJobOfAnyShapeWithinItStarts) {
  limit({of_gpus(12)});
  for (const Ask& wanted : {Ask{2, 6}, Ask{4, 3}, Ask{1, 8, 64}, Ask{3, 1, 33}}) {
    planner.put(ready(1, wanted));
    EXPECT_EQ(numbers(planner.starts(at(0))), (Numbers{1})) << wanted.nodes;
    planner.remove(run(1));
  }
}

TEST_F(PoolWithQuota, AJobBeyondItGetsNoOffer) {
  limit({of_gpus(12)});
  EXPECT_FALSE(planner.estimate(*ask({2, 7}), at(0)));
  EXPECT_FALSE(planner.hold(bid(1), ask({2, 7}), at(0), at(10)));
}

TEST_F(PoolWithQuota, OthersOnItsNodesTakeNothingOfIt) {
  const Allocation two{.pool = "a100", .per_node = {.accelerators = 2}, .nodes = {{0, {0, 1}}}};
  limit({of_gpus(6)}, {{run(99), true, two, at(500)}});
  const auto digest = planner.digest(at(0)).at(0);
  EXPECT_EQ(digest.units_free, 6u);
  EXPECT_EQ(digest.largest_units_on_node, 6u);
  EXPECT_EQ(digest.largest_nodes, 0u);
}

TEST_F(PoolWithQuota, AJobWaitsForWhatOthersTakeOfIt) {
  limit({of_gpus(12), of_gpus(4, at(900))});
  EXPECT_EQ(planner.estimate(*ask({1, 8}), at(0)).value_or(Estimate{}).start, at(900));
  planner.put(ready(1, {1, 8}));
  EXPECT_TRUE(planner.starts(at(1'000)).empty());
  limit({of_gpus(12)});
  EXPECT_EQ(numbers(planner.starts(at(1'001))), (Numbers{1}));
}

TEST_F(PoolWithQuota, SmallJobsPassALargeOneOnlyIfTheyDoNotDelayIt) {
  limit({of_gpus(8)});
  planner.put(ready(1, {1, 4}));
  planner.put(ready(2, {1, 7}));
  for (const std::uint64_t number : {3, 4}) planner.put(ready(number, {1, 1, 1, hours(5)}));
  planner.put(ready(5, {1, 2, 1, std::chrono::seconds(60)}));
  EXPECT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 3, 5}));
  EXPECT_EQ(planner.expected_start(run(2), at(0)), at(3'600));
  EXPECT_EQ(planner.expected_start(run(4), at(0)), at(7'200));
}

TEST_F(PoolWithQuota, AllOfADrawnQueueRunsAndNeverPassesIt) {
  std::mt19937 random(1);
  const auto up_to = [&](std::uint32_t most) { return static_cast<std::uint32_t>(1 + random() % most); };
  for (std::uint64_t number = 1; number <= 200; ++number)
    planner.put(ready(number, {up_to(3), up_to(4), up_to(33), std::chrono::seconds(up_to(20))}));
  std::map<RunKey, PoolUse> running;
  PoolUse use;
  for (int second = 0; second < 2'000 && planner.queue_length() > 0; ++second) {
    const auto left = of_gpus(12 - second / 10 % 3 * 4, at(second / 10 * 10 + 5));
    limit({of_gpus(12), left});
    for (const auto& start : planner.starts(at(second))) {
      use = use + (running[start.run] = PoolUse::of(start.allocation));
      ASSERT_TRUE(left.allows(use)) << second;
    }
    if (running.empty()) continue;
    const auto ended = running.extract(std::next(running.begin(), up_to(running.size()) - 1));
    use = use - ended.mapped();
    planner.remove(ended.key());
  }
  EXPECT_EQ(planner.queue_length(), 0u);
}

}  // namespace
}  // namespace hansa
