#include "src/backends/kubernetes/pod_manifest.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hansa::kubernetes {
namespace {

using ::testing::Contains;

class ManifestOfPod : public ::testing::Test {
 protected:
  Json manifest() const { return pod_manifest(plan, pool, {SiteName{"taihu"}, "hansa-1-0"}, PodPrograms{}); }
  Json container(std::size_t index) const { return manifest()["spec"]["containers"][index]; }

  PodPlan plan{.image = "hub.example/app:1", .per_node = {.accelerators = 2, .cores = 4, .memory_mib = 1'024}};
  PodPool pool{.pool = {.name = "910b", .per_node = {.accelerators = 8, .cores = 64, .memory_mib = 8'192}},
               .resource = "huawei.com/Ascend910"};
  const Json no_devices{{"name", "NVIDIA_VISIBLE_DEVICES"}, {"value", "void"}};
};

TEST_F(ManifestOfPod, BothContainersTogetherRequestWhatTheJobAskedFor) {
  EXPECT_EQ(container(0)["resources"]["requests"], Json({{"cpu", "10m"}, {"memory", "16Mi"}}));
  EXPECT_EQ(container(1)["resources"]["requests"],
            Json({{"cpu", "3990m"}, {"memory", "1008Mi"}, {"ephemeral-storage", "1024Mi"}}));
  EXPECT_EQ(container(1)["resources"]["limits"],
            Json({{"cpu", "4000m"}, {"memory", "1024Mi"}, {"huawei.com/Ascend910", "2"}}));
}

TEST_F(ManifestOfPod, OnlyAJobWithAcceleratorsSeesAnyAndOnlyThoseOfItsVendor) {
  const Json no_ascend{{"name", "ASCEND_VISIBLE_DEVICES"}, {"value", ""}};
  EXPECT_THAT(container(0)["env"], Contains(no_ascend));
  EXPECT_THAT(container(1)["env"], Contains(no_devices));
  EXPECT_THAT(container(1)["env"], ::testing::Not(Contains(no_ascend)));
  plan.per_node.accelerators = 0;
  EXPECT_THAT(container(1)["env"], Contains(no_ascend));
}

TEST_F(ManifestOfPod, AnyPayerBecomesALabelOfItsOwnThatTemplatesCanUse) {
  pool.pod_template["metadata"]["annotations"]["queue"] = "${payer} ${group}/${pods}";
  std::set<std::string> labels;
  for (const auto& payer : {std::string(99, 'x'), {"taihu.物理"}, {"taihu.化学"}, {"${job}"}, {"-"}}) {
    plan.payer = payer;
    const auto label = string_at(manifest(), {"metadata", "labels", "hansa/payer"});
    EXPECT_THAT(label, ::testing::MatchesRegex("[a-z0-9][-._a-z0-9]{0,61}[a-z0-9]"));
    EXPECT_EQ(manifest()["metadata"]["annotations"]["queue"], label + " hansa-1/1");
    EXPECT_TRUE(labels.insert(label).second);
  }
}

TEST_F(ManifestOfPod, ATemplateAddsToThePodButCantMakeItStartTwiceOrHoldAToken) {
  pool.pod_template = Json::parse(R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "guests"}}, "spec": {
      "schedulerName": "volcano", "restartPolicy": "Always", "automountServiceAccountToken": true,
      "securityContext": {"runAsUser": 1000}, "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "d"}}],
      "containers": [{"name": "main", "command": ["sh"], "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}})");
  auto pod = manifest();
  EXPECT_EQ(pod["metadata"]["labels"]["kueue.x-k8s.io/queue-name"], "guests");
  EXPECT_EQ(pod["metadata"]["labels"]["hansa/site"], "taihu");
  EXPECT_EQ(pod["spec"]["schedulerName"], "volcano");
  EXPECT_EQ(pod["spec"]["securityContext"]["runAsUser"], 1000);
  EXPECT_EQ(pod["spec"]["restartPolicy"], "Never");
  EXPECT_EQ(pod["spec"]["automountServiceAccountToken"], false);
  EXPECT_EQ(pod["spec"]["volumes"].size(), 5u);
  EXPECT_EQ(pod["spec"]["containers"].size(), 2u);
  EXPECT_EQ(container(1)["command"], Json::array({"/hansa/loader/hansa-loader", "--job"}));
  EXPECT_EQ(container(1)["volumeMounts"][0]["mountPath"], "/data");
}

TEST_F(ManifestOfPod, TheKubeletExpandsNothingInAUsersText) {
  plan.checkpoint = "$(HANSA_POD_SECRET)";
  EXPECT_THAT(container(0)["env"], Contains(Json{{"name", "HANSA_POD_CHECKPOINT"}, {"value", "$$(HANSA_POD_SECRET)"}}));
}

TEST(NameOfPod, ItIsNewEachTimeAndValidForAnyJob) {
  const auto name = new_pod_prefix("Taihu_A-1042_7" + std::string(80, 'x'));
  EXPECT_THAT(name, ::testing::MatchesRegex("hansa-taihu-a-1042-7x{1,20}-[0-9a-f]{8}"));
  EXPECT_NE(new_pod_prefix("taihu-1"), new_pod_prefix("taihu-1"));
}

}  // namespace
}  // namespace hansa::kubernetes
