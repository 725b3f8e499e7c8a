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

}  // namespace
}  // namespace hansa::test
