#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct JobTableTest : JobTableKit {
  JobTableTest() {
    for (const auto& id : {job_of(1), job_of(2), job_of(2, 0), job_of(2, 7), job_of(3)}) put(id);
  }
  template <class Range>
  static std::vector<JobId> ids(const Range& range) {
    std::vector<JobId> found;
    for (const auto& job : range) found.push_back(job.record.id);
    return found;
  }
};

TEST_F(JobTableTest, AnUnknownJobIsNull) {
  EXPECT_EQ(jobs.get(job_of(2, 7))->record.id, job_of(2, 7));
  EXPECT_EQ(jobs.get(job_of(2, 1)), nullptr);
}

TEST_F(JobTableTest, AnArrayComesBeforeItsTasks) {
  EXPECT_THAT(ids(jobs.tasks_of(job_of(2))), ElementsAre(job_of(2, 0), job_of(2, 7)));
  EXPECT_THAT(ids(jobs.with_tasks(job_of(2))), ElementsAre(job_of(2), job_of(2, 0), job_of(2, 7)));
}

TEST_F(JobTableTest, APlainJobOrATaskHasNoTasks) {
  for (const auto& id : {job_of(1), job_of(2, 0), job_of(3)}) {
    EXPECT_THAT(ids(jobs.tasks_of(id)), IsEmpty());
    EXPECT_THAT(ids(jobs.with_tasks(id)), ElementsAre(id));
  }
  EXPECT_THAT(ids(jobs.with_tasks(job_of(2, 1))), IsEmpty());
}

using JobTotalsTest = JobTableKit;

TEST_F(JobTotalsTest, AJobIsCountedOnceHoweverOftenItIsRecounted) {
  const auto& all = jobs.totals().all();
  const auto counts = [&] { return std::vector{all.before(JobStage::ended), all.at(JobStage::running)}; };
  auto& job = counted(put(job_of(1)));
  EXPECT_THAT(counts(), ElementsAre(1U, 0U));
  counted(start(job));
  EXPECT_THAT(counts(), ElementsAre(1U, 1U));
  end(job);
  EXPECT_THAT(counts(), ElementsAre(0U, 0U));
}

TEST_F(JobTotalsTest, ForgottenTasksLeaveNothingInTheTotals) {
  put(job_of(1, 1));
  start(put(job_of(1, 2)));
  EXPECT_EQ(jobs.totals().tasks_of(job_of(1)).active(), 2U);
  for (const auto task : {1, 2}) jobs.erase(job_of(1, task));
  EXPECT_TRUE(jobs.totals() == JobTotals{});
}

}  // namespace
}  // namespace hansa::test
