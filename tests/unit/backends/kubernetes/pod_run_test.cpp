#include "src/backends/kubernetes/pod_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hansa::kubernetes {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class RunInPods : public ::testing::Test {
 protected:
  RunPod& add_pod() {
    const auto number = std::to_string(run.pods.size());
    return run.pods.emplace_back(RunPod{.name = "p" + number,
                                        .instance = "agent" + number,
                                        .report = {.stage = PodStage::running, .node = "node" + number},
                                        .heard = start,
                                        .state = PodState{},
                                        .started_by = start});
  }
  static void end(RunPod& pod, RunEnding ending, int code = 0) {
    pod.report.stage = PodStage::ended;
    pod.report.status = RunStatus{.ending = ending, .code = code}.to_text();
    pod.has_results = true;
  }
  bool is_over(Duration after) const { return is_settled(run, run.pods.front(), start + after); }
  std::optional<RunStatus> status(Duration after = 0s) {
    run.settled_since = start;
    return final_status(run, {}, start + after);
  }

  const Instant start{1h};
  PodRun run{.pool = "a100", .grace = 10s};
};

TEST_F(RunInPods, AMissingPodIsNoProofOfDeathHoweverLongItIsSilent) {
  add_pod().is_gone = true;
  EXPECT_FALSE(is_over(1000h));
  EXPECT_THAT(trouble_of(run, start + 1min), HasSubstr("kubectl annotate pod p0-witness hansa/ended=yes"));
}

TEST_F(RunInPods, ACancelledRunOnASilentNodeDoesNotEndEither) {
  add_pod().is_gone = true;
  run.stop = StopRequest::cancelled;
  EXPECT_FALSE(is_over(1000h));
}

TEST_F(RunInPods, AMissingPodIsDeadOnceItsKubeletHasHadTheTimeToEndIt) {
  auto& pod = add_pod();
  pod.is_gone = true;
  pod.witnessed = start + 1min;
  EXPECT_FALSE(is_over(1min + run.grace));
  EXPECT_TRUE(is_over(2min));
  EXPECT_EQ(status(2min)->ending, RunEnding::machine_restarted);
  pod.heard = start + 2min;
  EXPECT_FALSE(is_over(2min));
}

TEST_F(RunInPods, ASilentPodIsDeadAfterItsLease) {
  add_pod().dead_by = start + 5min;
  EXPECT_FALSE(is_over(4min));
  EXPECT_TRUE(is_over(5min));
  EXPECT_EQ(status(5min)->ending, RunEnding::lease_out);
}

TEST_F(RunInPods, TheLeaseOfOneSilentPodStopsThePodsThatStillAnswer) {
  add_pod().heard = start + 5min;
  add_pod().dead_by = start + 5min;
  EXPECT_FALSE(orders_for(run, 0, start + 4min).stop);
  EXPECT_TRUE(orders_for(run, 0, start + 5min).stop);
  end(run.pods[0], RunEnding::stopped);
  EXPECT_EQ(status(5min)->ending, RunEnding::lease_out);
}

TEST_F(RunInPods, ASilentPodIsDeadWellAfterItsTimeLimit) {
  add_pod();
  run.time_limit = 1h;
  EXPECT_FALSE(is_over(61min));
  EXPECT_TRUE(is_over(70min));
  EXPECT_EQ(status(70min)->reason.text(), "the node node0 does not answer");
}

TEST_F(RunInPods, TheResultsOfAnEndedJobAreAwaitedWhileItsPodExists) {
  auto& pod = add_pod();
  end(pod, RunEnding::exited);
  pod.has_results = false;
  EXPECT_FALSE(is_over(1h));
  pod.is_gone = true;
  EXPECT_TRUE(is_over(1h));
  EXPECT_EQ(status(1h)->ending, RunEnding::machine_restarted);
}

TEST_F(RunInPods, AJobThatKubernetesEndedWaitsAMomentForTheCause) {
  auto& pod = add_pod();
  end(pod, RunEnding::machine_restarted, 143);
  EXPECT_FALSE(status(1s));
  pod.state->cause = {RunEnding::preempted, "PreemptionByScheduler"};
  EXPECT_EQ(status(1s)->ending, RunEnding::preempted);
  EXPECT_EQ(status(1s)->reason.text(), "PreemptionByScheduler");
}

TEST_F(RunInPods, TheEndOfAnotherPodStopsTheScriptAndNamesTheCause) {
  add_pod();
  end(add_pod(), RunEnding::machine_restarted);
  run.pods[1].state->cause = {RunEnding::preempted, "Evicted"};
  EXPECT_TRUE(orders_for(run, 0, start).stop);
  end(run.pods[0], RunEnding::exited, 143);
  EXPECT_EQ(status()->ending, RunEnding::preempted);
}

TEST_F(RunInPods, TheOtherPodsStopAndGiveTheirResultsAfterTheScriptsPod) {
  add_pod();
  add_pod();
  EXPECT_FALSE(orders_for(run, 1, start).stop);
  end(run.pods[0], RunEnding::exited, 3);
  end(run.pods[1], RunEnding::stopped);
  for (auto& pod : run.pods) pod.has_results = false;
  EXPECT_TRUE(orders_for(run, 1, start).stop);
  EXPECT_FALSE(orders_for(run, 1, start).wants_results);
  run.pods[0].has_results = true;
  EXPECT_TRUE(orders_for(run, 1, start).wants_results);
  run.pods[1].has_results = true;
  EXPECT_EQ(status()->code, 3);
  EXPECT_EQ(status()->ending, RunEnding::exited);
  EXPECT_EQ(status()->where, "a100[node[0-1]]");
}

TEST_F(RunInPods, ARunIsReadyOnlyWhenAllItsPodsAre) {
  add_pod().report.stage = PodStage::ready;
  auto& late = add_pod();
  late = {.name = "p1", .state = PodState{.obstacle = "Unschedulable"}};
  EXPECT_EQ(hindrance_of(run, start).text, "Unschedulable");
  late = run.pods.front();
  EXPECT_EQ(hindrance_of(run, start).kind, Hindrance::none);
  EXPECT_EQ(hindrance_of(run, start + 1min).kind, Hindrance::obstacle);
}

TEST_F(RunInPods, TheNextDaemonKnowsWhichAgentsHaveTheGrant) {
  add_pod();
  add_pod().report.address = "10.0.0.2";
  const auto read = PodRun::from_text(run.to_text());
  ASSERT_TRUE(read);
  EXPECT_EQ(orders_for(*read, 1, Instant{}).to_text(), orders_for(run, 1, start).to_text());
  EXPECT_EQ(read->pods[1].report.node, "node1");
}

}  // namespace
}  // namespace hansa::kubernetes
