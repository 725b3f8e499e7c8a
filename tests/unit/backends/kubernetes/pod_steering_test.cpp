#include "src/backends/kubernetes/pod_steering.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/failing_nodes.hpp"

namespace hansa::kubernetes {
namespace {

TEST(SteeringOfPod, ThePlannedNodeIsAWishAndBarredNodesNarrowTheTemplatesChoice) {
  const auto own =
      Json::parse(R"({"spec": {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution":
      {"nodeSelectorTerms": [{"matchExpressions": [{"key": "rack", "operator": "Exists"}]}]}}}}})");
  const PodPool pool{.pod_template = steered(own, {"gpu", true, {1}, {{"a", "b"}, {"c"}, true}})};
  const auto& wishes = array_at(
      pool.pod_template, {"spec", "affinity", "nodeAffinity", "preferredDuringSchedulingIgnoredDuringExecution"});
  EXPECT_EQ(wishes.at(0).at("/preference/matchFields/0/values/0"_json_pointer), "b");
  EXPECT_TRUE(is_selected(pool, {.name = "a", .labels = {{"rack", "1"}}}));
  EXPECT_FALSE(is_selected(pool, {.name = "c", .labels = {{"rack", "1"}}}));
  EXPECT_FALSE(is_selected(pool, {.name = "b"}));
}

TEST(SteeringOfPod, AMalformedAffinityIsLeftForTheClusterToRefuse) {
  EXPECT_EQ(steered({{"spec", {{"affinity", "near"}}}}, {"gpu", true, {0}, {}})["spec"]["affinity"], "near");
}

class NodesThatFail : public ::testing::Test {
 protected:
  static PodRun on(const std::string& node, const std::string& obstacle = {}) {
    RunPod pod{.name = "pod", .state = PodState{.node = node, .obstacle = obstacle}};
    pod.report.node = node;
    return {.pods = {pod}};
  }

  FailingNodes nodes;
  const JobId job{.number = 1}, other{.number = 2};
};

TEST_F(NodesThatFail, AllJobsAvoidOneForAWhile) {
  nodes.start_failed(job, on("a", "CreateContainerError: no device"), {});
  EXPECT_TRUE(nodes.shunned_by(other).contains("a"));
  EXPECT_THAT(to_text(nodes.warnings().at(0)), ::testing::ContainsRegex("node a.*no device"));
  nodes.expire(Instant{FailingNodes::avoided_for});
  EXPECT_TRUE(nodes.avoided().empty());
}

TEST_F(NodesThatFail, AFailedPullCountsAgainstANodeOnlyWhenAnotherStartsTheJob) {
  nodes.start_failed(job, on("a", "ErrImagePull: timeout"), {});
  EXPECT_TRUE(nodes.shunned_by(job).contains("a"));
  EXPECT_TRUE(nodes.shunned_by(other).empty());
  nodes.started(job, on("b"));
  EXPECT_TRUE(nodes.avoided().contains("a"));
}

TEST_F(NodesThatFail, AJobThatFailsEverywhereClosesNone) {
  for (const char* node : {"a", "b", "c"}) nodes.start_failed(job, on(node, "CreateContainerError"), {});
  EXPECT_TRUE(nodes.avoided().empty());
}

}  // namespace
}  // namespace hansa::kubernetes
