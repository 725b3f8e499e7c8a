#include "src/backends/kubernetes/pod_state.hpp"

#include <gtest/gtest.h>

namespace hansa::kubernetes {
namespace {

PodState with_status(const char* status) {
  return state_of_pod({{"status", Json::parse(status)}});
}

TEST(StateOfPod, AnImageThatCantBePulledMayPassAndAWrongNameDoesNot) {
  EXPECT_EQ(with_status(R"({"containerStatuses": [{"name": "agent", "state":
              {"waiting": {"reason": "ErrImagePull", "message": "not found"}}}]})")
                .obstacle,
            "ErrImagePull: not found");
  EXPECT_EQ(with_status(R"({"containerStatuses": [{"name": "job", "state":
              {"waiting": {"reason": "InvalidImageName"}}}]})")
                .failure,
            "InvalidImageName");
}

TEST(StateOfPod, AQueueIsNoObstacle) {
  const auto state =
      with_status(R"({"conditions": [{"type": "PodScheduled", "status": "False", "reason": "SchedulingGated"}]})");
  EXPECT_EQ(state.waits_for, "SchedulingGated");
  EXPECT_EQ(state.obstacle, "");
}

TEST(StateOfPod, APodThatTheControlPlaneCallsFailedMayStillRun) {
  const auto state = with_status(R"({"phase": "Failed",
      "conditions": [{"type": "DisruptionTarget", "status": "True", "reason": "DeletionByPodGC"}],
      "containerStatuses": [{"name": "job", "state": {"running": {}}}]})");
  EXPECT_FALSE(state.job_has_ended);
  EXPECT_EQ(state.cause->ending, RunEnding::machine_restarted);
}

TEST(StateOfPod, AnEvictionIsTheJobsOwnDoingOnlyForItsOwnLimit) {
  EXPECT_EQ(
      with_status(R"({"reason": "Evicted", "message": "Usage of EmptyDir volume exceeds the limit"})").cause->ending,
      RunEnding::wrapper_killed);
  EXPECT_EQ(with_status(R"({"reason": "Evicted", "message": "Container job was using 1Gi, which exceeds its request",
      "conditions": [{"type": "DisruptionTarget", "status": "True", "reason": "TerminationByKubelet"}]})")
                .cause->ending,
            RunEnding::preempted);
}

TEST(StateOfPod, AContainerThatWasKilledForMemoryHasEnded) {
  const auto state =
      with_status(R"({"containerStatuses": [{"name": "job", "state": {"terminated": {"reason": "OOMKilled"}}}]})");
  EXPECT_TRUE(state.job_has_ended);
  EXPECT_FALSE(state.agent_has_ended);
  EXPECT_EQ(state.cause->ending, RunEnding::out_of_memory);
}

TEST(RefusalOfPod, AQuotaThatIsNotCountedYetPasses) {
  EXPECT_TRUE(is_transient_refusal({.status = 403, .problem = "forbidden: status unknown for quota: share"}));
  EXPECT_FALSE(is_transient_refusal({.status = 403, .problem = "forbidden: violates PodSecurity"}));
}

}  // namespace
}  // namespace hansa::kubernetes
