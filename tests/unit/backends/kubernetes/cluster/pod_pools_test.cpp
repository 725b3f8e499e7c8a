#include "src/backends/kubernetes/cluster/pod_pools.hpp"

#include "src/backends/kubernetes/cluster/pool_settings.hpp"
#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

class PoolsOfCluster : public ::testing::Test {
 protected:
  Result<std::vector<PodPool>> find() {
    api.answer([this](const MockRequest& request) {
      if (is_down) return mock_refusal(503, "starting");
      if (request.target.contains("resourcequotas")) return mock_list(quotas);
      if (nodes.empty()) return mock_refusal(403, "forbidden");
      return mock_list(request.target.starts_with("/api/v1/nodes") ? nodes : pods);
    });
    const auto all = PoolFinder(settings, declared, api.folder.path()).ask(*api.client(), SiteName{"taihu"});
    if (!all) return all.error();
    warnings.clear();
    for (const auto& each : all->warnings) warnings.push_back(to_text(each));
    return all->pools;
  }

  // Each as "name model architecture nodes×accelerators/cores/GiB"; then the warnings. Or the error.
  std::vector<std::string> found() {
    const auto pools = find();
    if (!pools) return {pools.error().text};
    std::vector<std::string> lines;
    for (const auto& each : *pools) {
      const auto& pool = each.pool;
      std::string line;
      for (const auto& word : {pool.name, pool.model, pool.architecture}) line += word.empty() ? "" : word + " ";
      lines.push_back(line + std::to_string(pool.nodes) + "×" + std::to_string(pool.per_node.accelerators) + "/" +
                      std::to_string(pool.per_node.cores) + "/" + std::to_string(pool.per_node.memory_mib / 1'024));
    }
    lines.insert(lines.end(), warnings.begin(), warnings.end());
    return lines;
  }

  MockApi api;
  KubernetesSettings settings;
  std::vector<Pool> declared;
  std::vector<Json> nodes, pods, quotas;
  std::vector<std::string> warnings;
  bool is_down = false;
  const std::string small = "cpu: 8, memory: 32Gi", with_gpus = "cpu: 64, memory: 512Gi, nvidia.com/gpu: 8";
  const Json control_plane =
      mock_node("master", "cpu: 4, memory: 8Gi", "", "taints: [{key: control-plane, effect: NoSchedule}]");
};

TEST_F(PoolsOfCluster, EachKindOfNodeIsAPool) {
  const std::string a100 = "nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB";
  nodes = {control_plane, mock_node("c", small),
           mock_node("g1", with_gpus, a100, "taints: [{key: nvidia.com/gpu, value: present, effect: NoSchedule}]"),
           mock_node("g2", with_gpus, a100, "unschedulable: true"),
           mock_node("n", "cpu: 192, memory: 1Ti, huawei.com/Ascend910: 8", "kubernetes.io/arch: arm64")};
  EXPECT_THAT(found(), ::testing::UnorderedElementsAre("cpu 1×0/8/32", "a100 nvidia-a100 2×8/64/512",
                                                       "ascend910 huawei-ascend910 aarch64 1×8/192/1024"));
}

TEST_F(PoolsOfCluster, ASliceOrASharedAcceleratorHasAModelOfItsOwnAndAscendsChipsAreKnown) {
  const std::string a100 = "nvidia.com/gpu.product: NVIDIA-A100-SXM4-40GB";
  for (const auto& [resource, labels, model] : std::vector<std::array<std::string, 3>>{
           {"nvidia.com/gpu", a100 + ", nvidia.com/gpu.replicas: '1', nvidia.com/gpu.count: '8'", "nvidia-a100"},
           {"nvidia.com/gpu", a100 + "-MIG-1g.5gb", "nvidia-a100-mig-1g-5gb"},
           {"nvidia.com/mig-3g.20gb", a100, "nvidia-a100-mig-3g-20gb"},
           {"nvidia.com/gpu", a100 + "-SHARED", "nvidia-a100-shared"},
           {"nvidia.com/gpu", a100 + ", nvidia.com/gpu.replicas: '4'", "nvidia-a100-shared"},
           {"nvidia.com/gpu", a100 + ", nvidia.com/gpu.count: '2'", "nvidia-a100-shared"},
           {"nvidia.com/gpu.shared", a100, "nvidia-a100-shared"},
           {"huawei.com/Ascend910", "node.kubernetes.io/npu.chip.name: 910B3", "huawei-ascend910b"},
           {"huawei.com/Ascend910", "accelerator-type: module-910b-8", "huawei-ascend910b"},
           {"huawei.com/ascend-1980", "accelerator/huawei-npu: ascend-snt9c", "huawei-ascend910c"}}) {
    nodes = {mock_node("n", small + ", " + resource + ": 8", labels)};
    const auto pool = find().value().at(0);
    EXPECT_EQ(std::pair(pool.pool.model, pool.resource), std::pair(model, resource)) << labels;
  }
}

TEST_F(PoolsOfCluster, AnUnknownAcceleratorIsReportedUntilItIsNamed) {
  nodes = {mock_node("n", small + ", example.com/xpu: 8, rdma/hca: 100")};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32", HasSubstr("offers example.com/xpu")));
  settings.resources = {"xpu=example.com/xpu"};
  EXPECT_THAT(found(), ElementsAre("xpu example-xpu 1×8/8/32", "cpu 1×0/8/32"));
}

TEST_F(PoolsOfCluster, ANodeWithAcceleratorsIsNoPartOfAPoolOfCoresOfItsSize) {
  nodes = {mock_node("c", small), mock_node("g", small + ", nvidia.com/gpu: 8")};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32", "gpu nvidia-gpu 1×8/8/32"));
}

TEST_F(PoolsOfCluster, APoolKeepsItsNameBesideNewcomersAndWhileItsNodesAreTainted) {
  settings.default_images = {"cpu=base:1"};
  nodes = {mock_node("a", small)};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32"));
  for (const char* name : {"b", "c"}) nodes.push_back(mock_node(name, "cpu: 4, memory: 8Gi"));
  EXPECT_THAT(found(), ElementsAre("cpu-2 2×0/4/8", "cpu 1×0/8/32"));
  nodes[0] = mock_node("a", small, "", "taints: [{key: repair, effect: NoSchedule}]");
  EXPECT_THAT(found(), ElementsAre("cpu-2 2×0/4/8", HasSubstr("the pool cpu, which has no usable node")));
}

TEST_F(PoolsOfCluster, NodesThatChangeFormAPoolThatIsDerivedFromTheirFormerOneAndKeepsItsSettings) {
  const std::string large = "cpu: 64, memory: 256Gi";
  settings.default_images = {"cpu=base:1", "cpu-2=large:1"};
  nodes = {mock_node("a", small), mock_node("b", small), mock_node("c", small), mock_node("x", large),
           mock_node("y", large)};
  EXPECT_THAT(found(), ElementsAre("cpu 3×0/8/32", "cpu-2 2×0/64/256"));
  nodes.back() = mock_node("y", "cpu: 64, memory: 192Gi");
  for (int start = 0; start < 2; ++start) {
    const auto pools = find().value();
    const auto changed = std::ranges::find(pools, "cpu-3", [](const PodPool& each) { return each.pool.name; });
    ASSERT_NE(changed, pools.end());
    EXPECT_THAT(changed->pool.derived_from, ElementsAre("cpu-2", "cpu"));
    EXPECT_EQ(changed->default_image, "large:1");
  }
}

TEST_F(PoolsOfCluster, SlicesAndNodesThatLoseTheirProductLabelAreDerivedFromTheWholeAccelerator) {
  const std::string a100 = "nvidia.com/gpu.product: NVIDIA-A100-SXM4-40GB";
  settings.selectors = {"a100=nvidia.com/gpu.product=NVIDIA-A100-SXM4-40GB"};
  nodes = {mock_node("g", with_gpus, a100 + "-MIG-1g.5gb")};
  EXPECT_THAT(find().value().at(0).pool.derived_from, ElementsAre("a100"));
  settings.selectors.clear();
  nodes = {mock_node("h", with_gpus, a100)};
  EXPECT_EQ(find().value().at(0).pool.name, "a100");
  nodes = {mock_node("h", with_gpus)};
  const auto unlabelled = find().value().at(0).pool;
  EXPECT_EQ(unlabelled.name, "gpu");
  EXPECT_THAT(unlabelled.derived_from, ElementsAre("a100"));
}

TEST_F(PoolsOfCluster, ATolerationFollowsANodeThatChangesButOpensNoOtherKindOfNode) {
  const std::string taint = "taints: [{key: team, value: ai, effect: NoSchedule}]";
  settings.tolerations = {"cpu=team=ai:NoSchedule"};
  nodes = {mock_node("a", small), mock_node("b", small, "", taint), mock_node("x", "cpu: 2, memory: 4Gi", "", taint)};
  EXPECT_THAT(found(), ElementsAre("cpu 2×0/8/32"));
  nodes[1] = mock_node("b", "cpu: 8, memory: 16Gi", "", taint);
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32", "cpu-2 1×0/8/16"));
}

TEST_F(PoolsOfCluster, AfterAnUpgradePoolsKeepTheNamesThatTheirPricesGoBy) {
  nodes = {mock_node("c", small),
           mock_node("n", small + ", huawei.com/Ascend910: 8", "accelerator-type: module-910b-8"),
           mock_node("g", with_gpus, "nvidia.com/gpu.product: NVIDIA-A100-SXM4-40GB-MIG-1g.5gb")};
  api.write("kubernetes-pools.json", Json{{"nodes", {{"c", nodes[0]}, {"n", nodes[1]}, {"g", nodes[2]}}}}.dump());
  for (int start = 0; start < 2; ++start) {
    EXPECT_THAT(found(), ::testing::UnorderedElementsAre("cpu 1×0/8/32", "ascend910 huawei-ascend910b 1×8/8/32",
                                                         "a100 nvidia-a100-mig-1g-5gb 1×8/64/512"));
  }
}

TEST_F(PoolsOfCluster, WhatDaemonSetsRequestIsNoPartOfANode) {
  nodes = {mock_node("c", small)};
  pods = {mock_pod("system", "c", "cpu: 100m, memory: 2Gi", "ownerReferences: [{kind: DaemonSet}]"),
          mock_pod("other", "c", "cpu: 4")};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/7/30"));
}

TEST_F(PoolsOfCluster, WhereAllNodesHaveAcceleratorsOtherJobsShareThem) {
  nodes = {control_plane, mock_node("g", with_gpus)};
  EXPECT_THAT(found(), ElementsAre("gpu nvidia-gpu 1×8/64/512", "cpu 1×0/64/512"));
}

TEST_F(PoolsOfCluster, WindowsNodesAndOtherArchitecturesThanTheSelectedOneAreLeftOut) {
  nodes = {mock_node("l", small), mock_node("w", small, "kubernetes.io/os: windows"),
           mock_node("a", small, "kubernetes.io/arch: arm64")};
  settings.selectors = {"*=kubernetes.io/arch=amd64"};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32"));
}

TEST_F(PoolsOfCluster, TaintedNodesNeedAToleration) {
  nodes = {control_plane, mock_node("c", small, "", "taints: [{key: team, value: ai, effect: NoSchedule}]")};
  EXPECT_THAT(found(), ElementsAre(HasSubstr("no node of the cluster takes the site's pods")));
  settings.tolerations = {"cpu=team=ai:NoSchedule"};
  EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32"));
}

TEST_F(PoolsOfCluster, ATenantsPoolsComeFromItsQuota) {
  EXPECT_THAT(found(), ElementsAre(HasSubstr("declare a [[pool]]")));
  quotas = {mock_quota("cpu: 64, requests.memory: 256Gi, requests.example.com/npu: 16", "cpu: 60")};
  settings.resources = {"npu=example.com/npu"};
  EXPECT_THAT(found(), ElementsAre("npu example-npu 2×8/32/128", "cpu 2×0/32/128"));
  settings.selectors = {"npu=kubernetes.io/arch=arm64"};
  EXPECT_EQ(found().at(0), "npu example-npu aarch64 2×8/32/128");
}

TEST_F(PoolsOfCluster, WhileTheServerIsDownThePoolsOfLastTimeStay) {
  nodes = {mock_node("c", small)};
  is_down = true;
  EXPECT_THAT(found(), ::testing::IsEmpty()) << "the site starts without pools";
  for (const bool down : {false, true}) {
    is_down = down;
    EXPECT_THAT(found(), ElementsAre("cpu 1×0/8/32"));
  }
}

TEST_F(PoolsOfCluster, ADeclaredPoolGetsItsSettingsWhileTheServerIsDown) {
  is_down = true;
  declared = {{.name = "npu", .model = "huawei-ascend910b", .nodes = 2, .per_node = {8, 64, 0}}};
  settings.selectors = {"npu=zone=a"};
  settings.default_images = {"npu=own:1", "*=any:1"};
  settings.templates = {"*=" + api.write("pod.yaml", "spec: {nodeSelector: {rack: 07}, tolerations: [{key: k}]}")};
  const auto pool = find().value().at(0);
  EXPECT_EQ(pool.resource, "huawei.com/Ascend910");
  EXPECT_EQ(pool.selector, json_of_yaml("{zone: a, rack: '07', kubernetes.io/arch: amd64, kubernetes.io/os: linux}"));
  EXPECT_EQ(pool.tolerations,
            json_of_yaml("[{key: k}, {key: huawei.com/Ascend910, operator: Exists, effect: NoSchedule}]"));
  EXPECT_EQ(pool.default_image, "own:1");
}

TEST_F(PoolsOfCluster, SettingsThatFitNoPoolAreRefused) {
  declared = {{.name = "cpu", .nodes = 1, .per_node = {.cores = 4}}};
  settings.selectors = {"gpu=zone=a"};
  EXPECT_THAT(found(), ElementsAre("kubernetes.selectors: there is no pool 'gpu'; the site has cpu"));
  settings.selectors = {"cpu=kubernetes.io/arch=arm64"};
  EXPECT_THAT(found(), ElementsAre(HasSubstr("declare the pool with that architecture")));
}

TEST(PodTemplate, APodAPodTemplateAndTheBareFormAreTheSame) {
  const std::string bare =
      "metadata: {name: x, labels: {queue: 1.10, gpu: yes}}, spec: {schedulerName: volcano, priority: 5}";
  for (const auto& text :
       {"{" + bare + "}", "{kind: Pod, status: {}, " + bare + "}", "{kind: PodTemplate, template: {" + bare + "}}"}) {
    EXPECT_EQ(
        parse_pod_template(text).value(),
        json_of_yaml("{metadata: {labels: {queue: '1.10', gpu: 'yes'}}, spec: {schedulerName: volcano, priority: 5}}"));
  }
}

TEST(PodTemplate, AWrongOneNamesItsCause) {
  for (const auto& [text, cause] : {std::pair("kind: Deployment", "it is a Deployment"),
                                    {"", "neither metadata nor spec"},
                                    {"spec:\nschedulerName: volcano", "'schedulerName' must stand below"},
                                    {"metadata: {lables: {a: b}}", "metadata.lables is unknown"},
                                    {"metadata: {labels: [a]}", "labels must be a map"},
                                    {"spec: {containers: {name: job}}", "spec.containers must be a list"}})
    EXPECT_THAT(error_of(parse_pod_template(text)), HasSubstr(cause));
}

}  // namespace
}  // namespace hansa::kubernetes
