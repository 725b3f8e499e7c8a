#include "src/backends/kubernetes/cluster/cluster_load.hpp"

#include <random>

#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

class LoadOfCluster : public ::testing::Test {
 protected:
  void add_node(const std::string& name, const std::string& spec = {}) {
    if (!facts.nodes) facts.nodes.emplace();
    (*facts.nodes)[name] = node_facts(mock_node(name, "cpu: 16, memory: 64Gi, pods: 110, nvidia.com/gpu: 4", "", spec));
  }
  void add_pod(const Json& pod) {
    if (const auto kept = pod_facts(pod, "hansa", "taihu")) facts.pods[std::to_string(facts.pods.size())] = *kept;
  }
  void add_own_pod(const std::string& node, const std::string& requests) {
    add_pod(mock_pod(
        "hansa", node, requests,
        "labels: {hansa/site: taihu}, annotations: {hansa/place: 'gpu:0', hansa/run: " + file_name(run) + "}"));
  }
  void set_quota(const Json& quota) { facts.quotas["team"] = quota_facts(quota); }

  ClusterLoad load() const { return cluster_load({pool}, facts, Instant{}, avoided); }

  std::vector<NodeResources> free_on_nodes() const {
    std::vector<NodeResources> left(pool.pool.nodes, pool.pool.per_node);
    for (const auto& use : load().uses) {
      for (const auto& share : use.allocation.nodes) {
        EXPECT_TRUE(left.at(share.node).covers(use.allocation.per_node));
        left.at(share.node) -= use.allocation.per_node;
      }
    }
    return left;
  }

  // "accelerators/cores/GiB" of each node.
  std::string room() const {
    std::string text;
    for (const auto& node : free_on_nodes()) {
      text += (text.empty() ? "" : " ") + std::to_string(node.accelerators) + "/" + std::to_string(node.cores) + "/" +
              std::to_string(node.memory_mib / 1'024);
    }
    return text;
  }

  // Whether the site's runs may take this together.
  bool allows(std::size_t pods, const NodeResources& each, Instant at = {}) const {
    return std::ranges::all_of(load().pools.at(0).limits, [&](const PoolLimit& limit) {
      return limit.until <= at || limit.allows(PoolUse::of(pods, each));
    });
  }

  std::string why_never(std::size_t pods, const NodeResources& each) const {
    const auto report = load();
    for (const auto& ceiling : report.pools.at(0).ceilings) {
      if (!ceiling.limit.allows(PoolUse::of(pods, each))) return ceiling.why;
    }
    return {};
  }

  const RunKey run{.job = {.number = 7}, .epoch = {1}};
  PodPool pool{.pool = {.name = "gpu", .nodes = 2, .per_node = {4, 16, 65'536}}, .resource = "nvidia.com/gpu"};
  ClusterFacts facts;
  AvoidedNodes avoided;
};

TEST(Quantity, EachSuffixHasItsFactor) {
  for (const auto& [text, thousandths] : {std::pair("100m", 100.0),
                                          {"1.5", 1'500},
                                          {"2Ki", 2'048e3},
                                          {"1e3", 1e6},
                                          {"1E", 1e21},
                                          {"1G", 1e12},
                                          {"-1", 0},
                                          {"1GB", 0},
                                          {"", 0}})
    EXPECT_DOUBLE_EQ(thousandths_of(text), thousandths) << text;
}

TEST_F(LoadOfCluster, OthersPodsTakeWhatTheyRequestUntilTheyEnd) {
  for (const char* name : {"a", "b"}) add_node(name);
  add_pod(mock_pod("other", "b", "cpu: 2500m, memory: 4Gi, nvidia.com/gpu: 1"));
  add_pod(mock_pod("other", "", "cpu: 8"));
  auto ended = mock_pod("other", "a", "cpu: 8");
  ended["status"]["phase"] = "Succeeded";
  add_pod(ended);
  EXPECT_EQ(room(), "4/16/64 3/13/60");
  EXPECT_EQ(load().uses.at(0).end, Instant{std::chrono::hours(1)});
}

TEST_F(LoadOfCluster, InitContainersAndSidecarsCountAsForTheScheduler) {
  for (const char* name : {"a", "b"}) add_node(name);
  auto pod = mock_pod("other", "a", "cpu: 1, memory: 8Gi");
  pod["spec"]["initContainers"] = json_of_yaml(
      "[{restartPolicy: Always, resources: {requests: {cpu: 1, memory: 1Gi}}}, {resources: {requests: {cpu: 4}}}]");
  add_pod(pod);
  EXPECT_EQ(room(), "4/11/55 4/16/64");
}

TEST_F(LoadOfCluster, ACordonedOrMissingNodeIsTakenWithoutAnEnd) {
  add_node("a", "unschedulable: true");
  EXPECT_EQ(room(), "0/0/0 0/0/0");
  EXPECT_EQ(load().pools.at(0).closed, "node(s) were unschedulable");
  add_node("b");
  EXPECT_EQ(room(), "0/0/0 4/16/64");
  EXPECT_EQ(load().uses.at(0).end, end_of_time);
  EXPECT_EQ(load().pools.at(0).closed, "");
  EXPECT_EQ(load().pools.at(0).nodes_usable, 1u);
  EXPECT_EQ(why_never(1, {4, 16}), "");
  EXPECT_EQ(why_never(2, {1, 1}), "node(s) were unschedulable");
}

TEST_F(LoadOfCluster, ADeclaredPoolOffersTheNodesThatItLacksUntilNoneCame) {
  pool.may_grow = true;
  add_node("a");
  EXPECT_EQ(room(), "4/16/64 4/16/64");
  EXPECT_THAT(load().places.at("gpu").nodes, ElementsAre("a", ""));
  avoided[missing_nodes_of("gpu")] = "Unschedulable";
  EXPECT_EQ(room(), "4/16/64 0/0/0");
}

TEST_F(LoadOfCluster, AnAvoidedNodeIsClosedUnlessAllAre) {
  for (const char* name : {"a", "b"}) add_node(name);
  avoided["a"] = "StartError";
  EXPECT_EQ(room(), "0/0/0 4/16/64");
  EXPECT_THAT(load().places.at("gpu").barred, ElementsAre("a"));
  avoided["b"] = "StartError";
  EXPECT_EQ(room(), "4/16/64 4/16/64");
}

TEST_F(LoadOfCluster, ADeclaredPoolOfA100sIsKeptOffSlices) {
  pool.pool.model = "a100";
  for (const char* name : {"a", "b"}) add_node(name);
  facts.nodes->at("a").labels["nvidia.com/gpu.product"] = "A100-MIG-1g.5gb";
  EXPECT_THAT(load().places.at("gpu").barred, ElementsAre("a"));
}

TEST_F(LoadOfCluster, ANodeThatTheTemplateExcludesByNameIsNotOffered) {
  for (const char* name : {"a", "b"}) add_node(name);
  pool.pod_template = json_of_yaml(
      "spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: "
      "[{matchFields: [{key: metadata.name, operator: NotIn, values: [a]}]}]}}}}");
  EXPECT_EQ(room(), "4/16/64 0/0/0");
}

TEST_F(LoadOfCluster, ARunCountsOnceAndWhereItsPodIs) {
  for (const char* name : {"a", "b"}) add_node(name);
  add_own_pod("", "cpu: 2, nvidia.com/gpu: 1");
  EXPECT_EQ(room(), "3/14/64 4/16/64");
  facts.pods.clear();
  add_own_pod("b", "cpu: 2, nvidia.com/gpu: 1");
  EXPECT_EQ(room(), "4/16/64 3/14/64");
  EXPECT_THAT(load().uses, ElementsAre(::testing::Field(&LoadReported::Use::run, run)));
}

TEST_F(LoadOfCluster, WhatAQuotaLeavesMayBeTakenOnAnyNodes) {
  set_quota(mock_quota("requests.nvidia.com/gpu: 6, cpu: 20", "requests.nvidia.com/gpu: 3, cpu: 8"));
  EXPECT_EQ(room(), "4/16/64 4/16/64");
  EXPECT_TRUE(allows(1, {3, 12}));
  EXPECT_TRUE(allows(2, {1, 6}));
  EXPECT_FALSE(allows(2, {2, 1}));
  EXPECT_TRUE(allows(2, {3, 10}, Instant{std::chrono::hours(1)}));
  EXPECT_FALSE(allows(2, {4, 1}, Instant{std::chrono::hours(1)}));
}

TEST_F(LoadOfCluster, TheAgentOfEachPodCountsAgainstAQuotaOfLimits) {
  set_quota(mock_quota("limits.cpu: 9"));
  EXPECT_TRUE(allows(1, {1, 8}));
  EXPECT_FALSE(allows(2, {1, 4}));
}

TEST_F(LoadOfCluster, ARunThatIsLargerThanTheWholeQuotaIsToldWhichLimitItPasses) {
  set_quota(mock_quota("requests.nvidia.com/gpu: 6, cpu: 7500m, limits.memory: 2Gi, services: 0", "cpu: 7"));
  EXPECT_EQ(why_never(2, {3, 3, 512}), "") << "what others use now may end";
  EXPECT_EQ(why_never(2, {4, 1}), "exceeded quota: team, limited: requests.nvidia.com/gpu=6");
  EXPECT_EQ(why_never(1, {1, 8}), "exceeded quota: team, limited: requests.cpu=7.5");
  EXPECT_EQ(why_never(1, {1, 1, 2'048}), "exceeded quota: team, limited: limits.memory=2048Mi");
  set_quota(mock_quota("pods: 1"));
  EXPECT_EQ(why_never(2, {1, 1}), "exceeded quota: team, limited: pods=1");
}

TEST_F(LoadOfCluster, AQuotaThatOthersFillClosesThePool) {
  set_quota(mock_quota("pods: 1"));
  add_pod(mock_pod("hansa", "a", "cpu: 1"));
  EXPECT_FALSE(allows(1, {1, 1}));
  EXPECT_EQ(load().pools.at(0).closed, "exceeded quota: team, limited: pods");
  facts.pods.clear();
  add_own_pod("a", "cpu: 1, nvidia.com/gpu: 1");
  EXPECT_TRUE(allows(1, {1, 1}));
  EXPECT_FALSE(allows(2, {1, 1}));
  EXPECT_EQ(load().pools.at(0).closed, "");
}

TEST_F(LoadOfCluster, OnlyAQuotaInWhoseScopeThePodsAreCounts) {
  const auto binds = [&](const std::string& spec) {
    set_quota(mock_quota("pods: 0", "", spec));
    return !load().pools.at(0).closed.empty();
  };
  const std::string of_class =
      "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [low]}]}";
  EXPECT_TRUE(binds("scopes: [NotTerminating]"));
  for (const auto& spec : std::vector<std::string>{"scopes: [Terminating]", "scopes: [BestEffort]", of_class})
    EXPECT_FALSE(binds(spec)) << spec;
  pool.pod_template = json_of_yaml("spec: {activeDeadlineSeconds: 60, priorityClassName: low}");
  EXPECT_TRUE(binds("scopes: [Terminating], " + of_class));
}

TEST_F(LoadOfCluster, ExactlyWhatTheQuotaLeavesIsOffered) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    const auto below = [&](std::uint32_t end) { return static_cast<std::uint32_t>(random() % end); };
    const NodeResources quota{below(24), below(90), below(400'000)};
    pool.pool.nodes = 1 + below(5);
    facts.quotas["team"].hard = {{"requests.nvidia.com/gpu", quota.accelerators * one_unit},
                                 {"requests.cpu", quota.cores * one_unit},
                                 {"requests.memory", quota.memory_mib * one_mib}};
    const NodeResources each{1 + below(4), 1 + below(16), 64 + below(65'000)};
    EXPECT_EQ(allows(pool.pool.nodes, each), quota.covers(PoolUse::of(pool.pool.nodes, each).resources)) << round;
  }
}

}  // namespace
}  // namespace hansa::kubernetes
