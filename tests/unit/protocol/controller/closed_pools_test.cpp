#include "protocol/controller/closed_pools.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

class TwoPools : public testing::Test {
 protected:
  std::string obstacle_to(std::uint32_t nodes, const std::vector<std::string>& kept_to = {}) const {
    const auto found = ClosedPools(load).obstacle_to({.nodes = nodes}, pools, kept_to);
    return found ? found->pool + ": " + found->why : "";
  }

  const NodeResources node{.cores = 4};
  const std::vector<Pool> pools{{.name = "small", .nodes = 2, .per_node = node},
                                {.name = "large", .nodes = 4, .per_node = node}};
  LoadReported load{.pools = {{.pool = "small"}, {.pool = "large"}}};
};

TEST_F(TwoPools, AClosedOneIsAnObstacleOnlyToJobsThatHaveNoOther) {
  load.pools[1].closed = "PartitionDown";
  EXPECT_EQ(obstacle_to(2), "");
  EXPECT_EQ(obstacle_to(2, {"large"}), "large: PartitionDown");
  EXPECT_EQ(obstacle_to(3), "large: PartitionDown");
  EXPECT_EQ(obstacle_to(5), "") << "it fits neither";
}

TEST_F(TwoPools, ACeilingIsAnObstacleOnlyToJobsThatPassIt) {
  load.pools[1].ceilings = {{{.most = PoolUse::of(3, node)}, "exceeded quota"}};
  EXPECT_EQ(obstacle_to(3), "");
  EXPECT_EQ(obstacle_to(4), "large: exceeded quota");
}

}  // namespace
}  // namespace hansa
