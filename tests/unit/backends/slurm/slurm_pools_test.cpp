// How Slurm's pools keep their names and their descent while nodes change, and from one daemon to the next.
#include <gmock/gmock.h>

#include "messages/pools.hpp"
#include "src/backends/slurm/known_cluster.hpp"
#include "src/backends/slurm/slurm_load.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

class ChangingPartition : public testing::Test {
 protected:
  // The nodes g0, g1 and so on, with so many MiB of memory each.
  static SlurmPools with_memory(const std::vector<int>& sizes, const std::string& more = "") {
    std::string text;
    for (std::size_t i = 0; i < sizes.size(); ++i)
      text += "g" + std::to_string(i) + "|a100|idle|64|" + std::to_string(sizes[i]) + "|gpu:a100:8|(null)\n";
    return see_pools({}, slurm::parse_nodes(text + more), {});
  }
  // Each as "name<parent<grandparent memory".
  static std::set<std::string> shown(const SlurmPools& pools) {
    std::set<std::string> lines;
    for (const auto& pool : pools.pools) {
      auto line = pool.name;
      for (const auto& name : pool.derived_from) line += "<" + name;
      lines.insert(line + " " + std::to_string(pool.per_node.memory_mib));
    }
    return lines;
  }
  using Shown = std::set<std::string>;
};

TEST_F(ChangingPartition, TheUnchangedNodesKeepThePlainNameAndARepairedOneReturnsToIt) {
  const auto split = continued(with_memory({128, 96}), with_memory({128, 128}));
  EXPECT_EQ(shown(split), (Shown{"a100 128", "a100-2<a100 96"}));
  EXPECT_EQ(shown(continued(with_memory({128, 128}), split)), Shown{"a100 128"});
}

TEST_F(ChangingPartition, APoolIsDerivedFromTheOneThatItsNodesWereIn) {
  EXPECT_EQ(shown(continued(with_memory({64, 512, 256}), with_memory({64, 512, 512}))),
            (Shown{"a100 64", "a100-2<a100 512", "a100-3<a100-2<a100 256"}));
}

TEST_F(ChangingPartition, NoSplitTakesTheNameOfAnotherPartition) {
  const std::string other = "x|a100-2|idle|8|16|(null)|(null)\n";
  const Shown expected{"a100 96", "a100-2 16", "a100-3<a100 128"};
  EXPECT_EQ(shown(with_memory({128, 96}, other)), expected);
  EXPECT_EQ(shown(continued(with_memory({128, 96}, other), with_memory({96, 96}, other))), expected);
}

TEST_F(ChangingPartition, TheNextDaemonKnowsThePoolsAndGivesThemTheSameNames) {
  const test::TemporaryFolder folder;
  EXPECT_TRUE(recall_pools(folder.path()).pools.empty());
  const auto split = continued(with_memory({128, 96}), with_memory({128, 128}));
  remember_pools(folder.path(), split);
  EXPECT_EQ(recall_pools(folder.path()).pools, split.pools);
  EXPECT_EQ(shown(named_as_before(with_memory({128, 96}), recall_pools(folder.path()))), shown(split));
}

TEST_F(ChangingPartition, ADerivedPoolLendsWithTheOptionsOfItsParentUnlessItHasItsOwn) {
  EXPECT_THAT(slurm::lend_options({"a100 --qos=low"}, "a100-2", {"a100"}), testing::ElementsAre("--qos=low"));
  EXPECT_THAT(slurm::lend_options({"a100 --qos=low", "a100-2 --qos=own"}, "a100-2", {"a100"}),
              testing::ElementsAre("--qos=own"));
}

TEST_F(ChangingPartition, ADeclaredPoolWhosePartitionWasRetiredIsClosedAndNamed) {
  const SlurmState state{.nodes = slurm::parse_nodes("c1|cpu|idle|8|16|(null)|(null)\n")};
  const auto pools = see_pools({{.name = "old", .nodes = 2, .per_node = {.cores = 8}}}, state.nodes, {});
  WallOffset clock;
  const auto report = load_of(pools, state, {}, {}, clock);
  EXPECT_EQ(std::ranges::count_if(report.uses, &LoadReported::Use::is_down), 2);
  EXPECT_EQ(report.warnings.at(0).code, ReasonCode::partition_is_gone);
  EXPECT_TRUE(load_of(pools, state, {.arguments = {"--partition=cpu"}}, {}, clock).uses.empty());
}

TEST(LimitsOfPartition, AreReadInEachFormAndLeftToSlurmWhereAQosWaivesThem) {
  const auto pool_with = [](const std::string& limits, const std::string& flags = "") {
    const auto nodes = slurm::parse_nodes("c1|cpu|idle|8|16|(null)|(null)|n/a|up|0/8/0/8|0|(null)|" + limits);
    const auto pool = see_pools({}, nodes, {}, slurm::parse_waived_limits(flags)).pools.at(0);
    return std::pair(seconds(pool.time_limit_max), pool.nodes_max);
  };
  EXPECT_EQ(pool_with("infinite|1-infinite"), std::pair(0.0, 0u));
  EXPECT_EQ(pool_with("30:00|2"), std::pair(1'800.0, 2u));
  EXPECT_EQ(pool_with("2-00:00:00|1-2K"), std::pair(172'800.0, 2'048u));
  EXPECT_EQ(pool_with("30:00|1-4", "\nDenyOnLimit,PartitionTimeLimit\n"), std::pair(0.0, 4u));
}

}  // namespace
}  // namespace hansa
