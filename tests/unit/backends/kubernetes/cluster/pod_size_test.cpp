#include "src/backends/kubernetes/cluster/pod_size.hpp"

#include <random>

#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

class SizeOfPod : public ::testing::Test {
 protected:
  SizeOfPod() { facts.nodes.emplace()["n"] = node_facts(mock_node("n", "cpu: 16, memory: 64Gi, nvidia.com/gpu: 8")); }

  NodeResources given(const NodeResources& asked, std::uint32_t nodes = 1) {
    size_pool(facts, pool);
    return shape_in(pool.pool, {.nodes = nodes, .per_node = asked}).value().per_node;
  }
  void set_range(const std::string& fields) {
    facts.ranges["r"] = range_facts(json_of_yaml("spec: {limits: [{type: Container, " + fields + "}]}"));
  }
  static Demand demand(const Json& resources) { return demand_of_container({{"resources", resources}}); }

  ClusterFacts facts;
  PodPool pool{.pool = {.name = "gpu", .nodes = 2, .per_node = {8, 16, 65'536}}, .resource = "nvidia.com/gpu"};
};

TEST_F(SizeOfPod, AJobThatNamesNoMemoryIsPlannedWithItsShareOfWhatOthersLeave) {
  EXPECT_EQ(given({8, 1}).memory_mib, 65'536u);
  EXPECT_EQ(given({1, 4}).memory_mib, 16'384u);
  EXPECT_EQ(given({8, 1, 100}).memory_mib, 100u);
  facts.pods["dns"] = pod_facts(mock_pod("system", "n", "memory: 70Mi"), "hansa", "taihu").value();
  EXPECT_EQ(given({8, 1}).memory_mib, 61'440u);
}

TEST_F(SizeOfPod, QuotasAndRangesCapThatShare) {
  facts.quotas["q"] = quota_facts(mock_quota("limits.memory: 8Gi"));
  EXPECT_EQ(given({8, 1}).memory_mib, 8'192u - 256);
  EXPECT_EQ(given({8, 1}, 2).memory_mib, 4'096u - 256);
  facts.quotas["q"] = quota_facts(mock_quota("memory: 8Gi, cpu: 8, requests.nvidia.com/gpu: 4"));
  EXPECT_EQ(given({1, 1}).memory_mib, 2'048u);
  set_range("max: {memory: 1Gi}");
  EXPECT_EQ(given({1, 1}).memory_mib, 1'024u);
}

TEST_F(SizeOfPod, DiskIsRequestedForCopiesAndScratchButNotBeyondItsLimit) {
  EXPECT_EQ(job_resources(given({1, 1}), 200u << 20, pool)["requests"][disk_resource], "1224Mi");
  set_range("default: {ephemeral-storage: 500Mi}");
  EXPECT_EQ(job_resources(given({1, 1}), 0, pool)["requests"][disk_resource], "500Mi");
}

TEST_F(SizeOfPod, AnyPodMeetsItsRangeAndRequestsWhatWasPlanned) {
  std::mt19937 random(1);
  const auto up_to = [&](std::uint32_t most) { return 1 + static_cast<std::uint32_t>(random() % most); };
  for (int round = 0; round < 300; ++round) {
    set_range("min: {cpu: " + std::to_string(up_to(1'500)) + "m, memory: " + std::to_string(up_to(600)) +
              "M}, maxLimitRequestRatio: {cpu: " + std::to_string(up_to(5)) + "}");
    pool.admitted_sidecars = Demand{{{"cpu", up_to(2'000)}, {"memory", up_to(900) * one_mib}}};
    auto planned = given({up_to(8), up_to(8), round % 2 == 0 ? 0 : up_to(999)});
    auto all = demand(job_resources(planned, 0, pool));
    for (const auto& each : {all, demand(agent_resources(pool)), demand(witness_resources(pool))}) {
      for (const auto& [name, least] : pool.range.least) EXPECT_GE(each.requests.at(name), least) << round;
      EXPECT_LE(each.limits.at("cpu") * one_unit, each.requests.at("cpu") * pool.range.ratio.at("cpu")) << round;
    }
    all += beside_job(pool);
    planned += pool.pool.sizing.overhead;
    EXPECT_EQ(std::ceil(all.requests["cpu"] / one_unit), planned.cores) << round;
    EXPECT_EQ(std::ceil(all.requests["memory"] / one_mib), planned.memory_mib) << round;
  }
}

}  // namespace
}  // namespace hansa::kubernetes
