#include "protocol/handoff/jobs/dependency_check.hpp"
#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct DependenciesTest : JobTableKit {
  Dependencies dependencies;
  DependencyCheck check{jobs, dependencies};

  JobRecord& add(const JobId& id, JobRequest request = {}) {
    auto& record = put(id, std::move(request));
    dependencies.add(jobs, record);
    return record;
  }
  static JobRequest singleton(const char* name) {
    return {.name = name, .dependencies = {{.kind = DependencyKind::singleton}}};
  }
};

TEST_F(DependenciesTest, ATaskThatIsDoneWakesThoseThatWaitForItOrForItsArray) {
  auto& task = add(job_of(1, 1));
  add(job_of(2), after(job_of(1)));
  add(job_of(3), after(job_of(1, 1)));
  add(job_of(4), after(job_of(1, 2)));
  EXPECT_THAT(dependencies.job_done(jobs, end(task)), ElementsAre(job_of(2), job_of(3)));
}

TEST_F(DependenciesTest, ACancelledArrayWakesThoseThatWaitForATaskThatWasNeverSplitOff) {
  auto& array = put_array(1, 5);
  add(job_of(2), after(job_of(1, 4)));
  EXPECT_TRUE(dependencies.is_depended_on(jobs, array.id));
  EXPECT_THAT(dependencies.job_done(jobs, end(array, FinalState::cancelled)), ElementsAre(job_of(2)));
  dependencies.forget(array.id);
  EXPECT_FALSE(dependencies.is_depended_on(jobs, array.id));
}

TEST_F(DependenciesTest, AJobThatIsDoneIsNotWokenAgain) {
  dependencies.job_done(jobs, end(add(job_of(2), after(job_of(1)))));
  add(job_of(3), after(job_of(1)));
  EXPECT_THAT(dependencies.dependents_of(jobs, job_of(1)), ElementsAre(job_of(3)));
}

TEST_F(DependenciesTest, AJobIsDependedOnUntilItsDependentsAreDone) {
  auto& later = add(job_of(2), after(job_of(1)));
  EXPECT_TRUE(dependencies.is_depended_on(jobs, job_of(1)));
  end(later);
  EXPECT_FALSE(dependencies.is_depended_on(jobs, job_of(1)));
}

TEST_F(DependenciesTest, AStartConcernsOnlyPendingJobsThatWaitForAStart) {
  const JobRequest after_start{.dependencies = {{.job = job_of(1), .from_start = true, .delay = minutes(5)}}};
  add(job_of(2), after_start);
  add(job_of(3), after(job_of(1)));
  start(add(job_of(4), after_start));
  EXPECT_THAT(dependencies.waiting_for_start(jobs, job_of(1, 1)), ElementsAre(testing::Pair(job_of(2), minutes(5))));
}

TEST_F(DependenciesTest, SingletonsGoOneByOneAfterEveryEarlierJobOfTheirName) {
  auto& plain = add(job_of(1), {.name = "frames"});
  const auto& second = add(job_of(2), singleton("frames"));
  const auto& third = add(job_of(3), singleton("frames"));
  EXPECT_EQ(check.state_of(add(job_of(4), singleton("other"))), DependencyState::met);
  EXPECT_EQ(check.state_of(second), DependencyState::waiting);
  EXPECT_THAT(dependencies.job_done(jobs, end(plain)), ElementsAre(second.id));
  EXPECT_EQ(check.state_of(second), DependencyState::met);
  EXPECT_EQ(check.state_of(third), DependencyState::waiting);
}

TEST_F(DependenciesTest, OnlyAJobThatWantsMailIsWatched) {
  auto& record = add(job_of(2), after(job_of(1)));
  dependencies.watch_for_block(record);
  EXPECT_FALSE(dependencies.has_watched());
  record.request.edit().home.edit().mail_types = "FAIL";
  dependencies.watch_for_block(record);
  EXPECT_THAT(dependencies.take_watched(), ElementsAre(record.id));
  EXPECT_FALSE(dependencies.has_watched());
}

using DependencyCheckTest = DependenciesTest;

TEST_F(DependencyCheckTest, AfterOkIsMetByACompletedJobAndNeverByAFailedOne) {
  auto& first = add(job_of(1));
  const auto& second = add(job_of(2), after(first.id));
  EXPECT_EQ(check.state_of(second), DependencyState::waiting);
  end(first);
  EXPECT_EQ(check.state_of(second), DependencyState::met);
  end(first, FinalState::failed);
  EXPECT_EQ(check.state_of(second), DependencyState::never);
}

TEST_F(DependencyCheckTest, ResultsInConflictKeepAJobWaitingUntilItAcceptsThem) {
  std::get<Ended>(end(add(job_of(1))).state).outcome.edit().conflicts = 1;
  auto& second = add(job_of(2), after(job_of(1)));
  EXPECT_EQ(check.state_of(second), DependencyState::lacks_results);
  EXPECT_EQ(check.lacking_results_for(second), job_of(1));
  second.accepts_results = true;
  EXPECT_EQ(check.state_of(second), DependencyState::met);
}

TEST_F(DependencyCheckTest, ALookAtAnArrayReadsNoRecordOfItsTasks) {
  end(add(job_of(1)));
  for (std::int32_t task = 1; task <= 9; ++task) end(add(job_of(1, task)));
  auto& lacking = jobs.get(job_of(1, 7))->record;
  std::get<Ended>(lacking.state).outcome.edit().conflicts = 1;
  counted(lacking);
  for (auto& task : jobs.tasks_of(job_of(1))) task.record.state = Pending{};  // any read would show
  const auto& later = add(job_of(2), after(job_of(1)));
  EXPECT_EQ(check.state_of(later), DependencyState::lacks_results);
  EXPECT_EQ(check.lacking_results_for(later), job_of(1, 7));
}

TEST_F(DependencyCheckTest, OneOfSeveralAlternativesIsEnough) {
  end(add(job_of(1)), FinalState::failed);
  end(add(job_of(2)));
  const JobRequest both{.dependencies = {{.job = job_of(1)}, {.job = job_of(2)}}};
  auto either = both;
  for (auto& each : either.dependencies) each.alternative = true;
  EXPECT_EQ(check.state_of(add(job_of(3), both)), DependencyState::never);
  EXPECT_EQ(check.state_of(add(job_of(4), either)), DependencyState::met);
}

TEST_F(DependencyCheckTest, WithAftercorrEachTaskWaitsOnlyForTheTaskOfItsNumber) {
  put_array(1, 5);
  end(add(job_of(1, 1)));
  const JobRequest by_task{.dependencies = {{.job = job_of(1), .same_task = true}}};
  EXPECT_EQ(check.state_of(put_array(2, 5, by_task)), DependencyState::met);
  EXPECT_EQ(check.state_of(add(job_of(2, 1), by_task)), DependencyState::met);
  EXPECT_EQ(check.state_of(add(job_of(2, 2), by_task)), DependencyState::waiting);
}

TEST_F(DependencyCheckTest, TheBlockerIsFoundThroughOtherJobs) {
  auto& first = add(job_of(1));
  add(job_of(2), after(job_of(1)));
  add(job_of(3), after(job_of(2)));
  EXPECT_EQ(find_blocker(check, job_of(3)), std::nullopt);
  end(first, FinalState::failed);
  EXPECT_EQ(find_blocker(check, job_of(3)), job_of(2));
}

}  // namespace
}  // namespace hansa::test
