#include "protocol/handoff/jobs/workspace_turns.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct WorkspaceTurnsTest : JobTableKit {
  WorkspaceTurns turns;
  JobRecord& first = add(1, "mei");
  JobRecord& second = add(2, "mei");

  JobRecord& add(std::uint64_t number, const char* user) {
    auto& record = put(job_of(number), {.user = user});
    record.request.edit().volumes = {{.name = "workspace:thesis"}};
    turns.update(record);
    return record;
  }
  std::vector<JobId> pass_on() {
    return turns.pass_on(
        [this](const JobId& id) { return is_pending(jobs.at(id).record) && !jobs.at(id).record.held; });
  }
};

TEST_F(WorkspaceTurnsTest, TheOldestJobMayBePlacedOnceTheWorkspaceIsOpenForIt) {
  EXPECT_THAT(pass_on(), ElementsAre(first.id));
  EXPECT_TRUE(turns.keeps_waiting(first.id));
  EXPECT_FALSE(turns.opened_for(second.id));
  EXPECT_TRUE(turns.opened_for(first.id));
  EXPECT_FALSE(turns.opened_for(first.id)) << "a repeated event changes nothing";
  EXPECT_FALSE(turns.keeps_waiting(first.id));
  EXPECT_TRUE(turns.keeps_waiting(second.id));
  EXPECT_EQ(turns.holder_for(second.id), first.id);
}

TEST_F(WorkspaceTurnsTest, TheNextJobWaitsUntilTheLastRunIsSaved) {
  pass_on();
  std::get<Ended>(end(first).state).outputs_home = false;
  turns.update(first);
  EXPECT_THAT(pass_on(), IsEmpty());
  turns.update(end(first));
  EXPECT_THAT(pass_on(), ElementsAre(second.id));
}

TEST_F(WorkspaceTurnsTest, AJobThatIsNoLongerReadyLosesItsTurn) {
  pass_on();
  EXPECT_FALSE(turns.has_due());
  first.held = true;
  turns.wake(first.id);
  EXPECT_THAT(pass_on(), ElementsAre(second.id));
}

TEST_F(WorkspaceTurnsTest, AJobThatLeavesAQueueWithoutAStartKeepsItsTurn) {
  pass_on();
  turns.opened_for(first.id);
  first.state = Delegated{.host = taihu};
  turns.update(first);
  first.state = Pending{};
  turns.update(first);
  EXPECT_THAT(pass_on(), IsEmpty());
  EXPECT_FALSE(turns.keeps_waiting(first.id));
}

TEST_F(WorkspaceTurnsTest, JobsOfOtherUsersAndJobsWithoutAWorkspaceDoNotWait) {
  const auto& others = add(3, "lin");
  turns.update(put(job_of(4)));
  EXPECT_THAT(pass_on(), testing::UnorderedElementsAre(first.id, others.id));
  EXPECT_FALSE(turns.keeps_waiting(job_of(4)));
}

}  // namespace
}  // namespace hansa::test
