#include "protocol/handoff/jobs/folder_reads.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct FolderReadsTest : JobTableKit {
  FolderReads reads;
  JobRequest request{.home = JobHome{.folder = "/home/mei/frames", .in_place = true}};
  JobRecord& array = put_array(1, 3, request);
  JobRecord& first = put(job_of(1, 1), request);
  JobRecord& second = put(job_of(1, 2), request);

  std::optional<std::set<JobId>> finish(const JobId& owner, const Reason& problem = {}) {
    return reads.finish(now, jobs, {.job = owner, .problem = problem}, {.first = seconds(2), .last = seconds(60)});
  }
  void fail() {
    reads.read(jobs, first);
    finish(array.id, ReasonCode::folder_not_entered);
  }
};

TEST_F(FolderReadsTest, TheTasksOfAnArrayShareOneRead) {
  EXPECT_EQ(reads.read(jobs, first).value().run.job, array.id);
  EXPECT_FALSE(reads.read(jobs, second));
  EXPECT_TRUE(reads.is_reading(jobs, second.id));
  EXPECT_THAT(finish(array.id).value(), ElementsAre(first.id, second.id));
  EXPECT_FALSE(reads.is_reading(jobs, second.id));
}

TEST_F(FolderReadsTest, ATaskHasItsOwnCopyAfterARunOrWhenTheTasksRunOneByOne) {
  reads.outdate(first);
  EXPECT_EQ(folder_owner(jobs, first).id, first.id);
  EXPECT_EQ(folder_owner(jobs, second).id, array.id);
  array.array.edit().parallel_max = 1;
  EXPECT_EQ(folder_owner(jobs, second).id, second.id);
}

TEST_F(FolderReadsTest, AReadThatBeganBeforeARunChangedTheFolderIsIgnored) {
  auto& job = put(job_of(2), request);
  reads.read(jobs, job);
  reads.outdate(job);
  EXPECT_FALSE(finish(job.id));
  EXPECT_TRUE(reads.read(jobs, job));
  EXPECT_THAT(finish(job.id).value(), ElementsAre(job.id));
}

TEST_F(FolderReadsTest, AnAnswerThatNoJobWaitsForStartsNoPause) {
  EXPECT_THAT(finish(array.id, ReasonCode::folder_gone).value(), IsEmpty());
  EXPECT_EQ(reads.deadline(), std::nullopt);
}

TEST_F(FolderReadsTest, EachFailureDoublesThePauseAndASuccessClearsTheProblem) {
  fail();
  EXPECT_EQ(reads.deadline(), now.instant + seconds(2));
  EXPECT_EQ(reads.problem(jobs, second.id).code, ReasonCode::folder_not_entered);
  fail();
  EXPECT_EQ(reads.deadline(), now.instant + seconds(4));
  reads.read(jobs, first);
  finish(array.id);
  EXPECT_TRUE(reads.problem(jobs, second.id).empty());
}

TEST_F(FolderReadsTest, OnlyAJobThatCanRunInTheFolderPauses) {
  second.request.edit().wishes.excluded = {wujiang};
  fail();
  EXPECT_TRUE(reads.is_paused(jobs, first.id, wujiang));
  EXPECT_FALSE(reads.is_paused(jobs, second.id, wujiang));
}

TEST_F(FolderReadsTest, TheEndOfAPauseWakesTheJobsThatHaveNotBegun) {
  fail();
  start(second);
  EXPECT_THAT(reads.end_pauses(now, jobs), IsEmpty());
  now.instant += seconds(2);
  EXPECT_THAT(reads.end_pauses(now, jobs), ElementsAre(array.id, first.id));
  EXPECT_FALSE(reads.is_paused(jobs, first.id, wujiang));
}

}  // namespace
}  // namespace hansa::test
