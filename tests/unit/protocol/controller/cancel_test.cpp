// Cancelling what is in some states only.
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

struct ACancellationForSomeStates : testing::Test {
  void cancel(std::uint64_t number, std::vector<std::string> states, std::int32_t task = JobId::no_task) {
    const JobName job{.site = taihu, .number = number, .task = task};
    EXPECT_TRUE(site.ask<Acknowledged>(user, ActOnJob{.act = JobAct::cancel, .job = job, .states = std::move(states)}));
  }
  // "RUNNING RUNNING": of all jobs that have not ended.
  std::string states() {
    const auto list = site.ask<JobList>(user, ListJobs{});
    std::string text;
    for (const auto& job : list->jobs) text += (text.empty() ? "" : " ") + job.state;
    return text;
  }

  PolicySite site;
  const Caller user{.user = "mei"};
};

TEST_F(ACancellationForSomeStates, LeavesAJobInAnotherStateAlone) {
  ASSERT_TRUE(site.ask<Submitted>(user, SubmitJobs{{{.request = PolicySite::nodes(1)}}}));
  site.pass(seconds(1));
  ASSERT_EQ(states(), "RUNNING");
  cancel(1, {"PENDING", "CONFIGURING"});
  EXPECT_EQ(states(), "RUNNING");
  cancel(1, {"PENDING", "RUNNING"});
  EXPECT_EQ(states(), "COMPLETING");
}

TEST_F(ACancellationForSomeStates, ReachesEveryWaitingTaskOfAnArrayAndNoneThatRuns) {
  const Submission array{.request = PolicySite::nodes(1), .array = {.tasks = {1, 2, 3, 7, 8}, .parallel_max = 2}};
  ASSERT_TRUE(site.ask<Submitted>(user, SubmitJobs{{array}}));
  site.pass(seconds(1));
  ASSERT_EQ(states(), "PENDING RUNNING RUNNING") << "the array stands for what waits within it";
  cancel(1, {"PENDING"});
  EXPECT_EQ(states(), "RUNNING RUNNING");
  site.end(site.started.at(0).run);
  site.pass(seconds(1));
  EXPECT_EQ(site.started.size(), 2u) << "no other task begins as one ends";
}

struct ATaskThatWaitsInItsArray : ACancellationForSomeStates {
  void submit(bool held = false) {
    const Submission array{
        .request = PolicySite::nodes(1), .array = {.tasks = {1, 2, 3, 7}, .parallel_max = 1}, .held = held};
    ASSERT_TRUE(site.ask<Submitted>(user, SubmitJobs{{array}}));
    site.pass(seconds(1));
  }
  // Each is ended as it begins.
  std::vector<std::int32_t> tasks_that_run() {
    std::vector<std::int32_t> tasks;
    while (tasks.size() < site.started.size()) {
      const auto run = site.started.at(tasks.size()).run;
      tasks.push_back(run.job.task);
      site.end(run);
      site.pass(seconds(1));
    }
    return tasks;
  }
  std::string state_of(std::int32_t task) {
    return site.ask<JobView>(user, GetJob{.job = {.site = taihu, .number = 1, .task = task}})->state;
  }
};

TEST_F(ATaskThatWaitsInItsArray, IsCancelledAloneAndTheOthersKeepToTheirLimit) {
  submit();
  cancel(1, {}, 3);
  site.pass(seconds(1));
  EXPECT_EQ(state_of(3), "CANCELLED");
  EXPECT_EQ(site.started.size(), 1U);
  EXPECT_EQ(tasks_that_run(), (std::vector<std::int32_t>{1, 2, 7}));
  EXPECT_EQ(states(), "");
}

TEST_F(ATaskThatWaitsInItsArray, EndsItsArrayWhenItIsTheLast) {
  submit(true);
  for (const auto task : {7, 1, 3, 2}) cancel(1, {"PENDING"}, task);
  EXPECT_EQ(states(), "");
  EXPECT_EQ(state_of(JobId::no_task), "CANCELLED");
  EXPECT_TRUE(site.started.empty());
}

TEST_F(ATaskThatWaitsInItsArray, StaysForAnotherStateAndForAnotherUser) {
  submit();
  cancel(1, {"RUNNING"}, 3);
  const ActOnJob call{.act = JobAct::cancel, .job = {.site = taihu, .number = 1, .task = 7}};
  EXPECT_FALSE(site.ask<Acknowledged>(Caller{.user = "ana"}, call));
  EXPECT_EQ(tasks_that_run(), (std::vector<std::int32_t>{1, 2, 3, 7}));
}

}  // namespace
}  // namespace hansa::test
