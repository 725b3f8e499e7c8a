#include "protocol/handoff/jobs/arrivals.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct ArrivalsTest : JobTableKit {
  Arrivals arrivals;
  JobRecord& job = await(1, taihu);

  JobRecord& await(std::uint64_t number, const SiteName& host) {
    auto& record = put(job_of(number));
    record.request.edit().checkpoint = "state";
    record.checkpoint = Checkpoint{.host = host, .state = {.list = {ContentHash{}}}};
    arrivals.expect(now.instant, record.id, true);
    return record;
  }
  std::optional<Instant> deadline() const { return arrivals.deadline(job, minutes(10)); }
};

TEST_F(ArrivalsTest, ThePatienceCountsFromWhenTheHostFellSilent) {
  EXPECT_EQ(deadline(), std::nullopt);
  const auto silent = now.instant + minutes(3);
  EXPECT_TRUE(arrivals.note_host(silent, job.id, false));
  EXPECT_FALSE(arrivals.note_host(silent + minutes(1), job.id, false));
  EXPECT_EQ(deadline(), silent + minutes(10));
  EXPECT_TRUE(arrivals.note_host(silent + minutes(2), job.id, true));
  EXPECT_EQ(deadline(), std::nullopt);
}

TEST_F(ArrivalsTest, BytesThatComeRenewThePatience) {
  arrivals.note_host(now.instant, job.id, false);
  EXPECT_TRUE(arrivals.note_bytes(now.instant + minutes(4), job.id, 500));
  EXPECT_EQ(arrivals.bytes(job.id), 500U);
  EXPECT_EQ(deadline(), now.instant + minutes(14));
}

TEST_F(ArrivalsTest, AJobWithoutACheckpointGivesUpOnlyUnderALease) {
  arrivals.note_host(now.instant, job.id, false);
  job.request.edit().checkpoint.clear();
  EXPECT_EQ(deadline(), std::nullopt);
  job.request.edit().on_partition = OnPartition::rerun;
  EXPECT_EQ(deadline(), now.instant + minutes(10));
}

TEST_F(ArrivalsTest, JobsAreFoundByTheirHostUntilTheyAreErased) {
  await(2, suzhou);
  EXPECT_THAT(arrivals.expected_from(jobs, taihu), ElementsAre(job.id));
  arrivals.erase(job.id);
  EXPECT_THAT(arrivals.expected_from(jobs, taihu), IsEmpty());
  EXPECT_FALSE(arrivals.note_bytes(now.instant, job.id, 500));
  EXPECT_EQ(arrivals.bytes(job.id), 0U);
}

}  // namespace
}  // namespace hansa::test
