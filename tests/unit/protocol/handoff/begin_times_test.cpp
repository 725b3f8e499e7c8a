#include "protocol/handoff/jobs/begin_times.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct BeginTimesTest : JobTableKit {
  BeginTimes begins;

  WallTime ago(Duration time) const { return {Now(now).wall.unix_ms - time / milliseconds(1)}; }
  std::optional<Instant> add(const JobId& id, Duration begin_after, Duration waited) {
    auto& record = put(id);
    record.request.edit().begin_after = begin_after;
    record.submitted = ago(waited);
    begins.add(now, jobs, record);
    return begins.of(id);
  }
};

TEST_F(BeginTimesTest, TheTimeCountsFromTheSubmission) {
  EXPECT_EQ(add(job_of(1), minutes(10), minutes(4)), now.instant + minutes(6));
  EXPECT_EQ(add(job_of(2), minutes(10), minutes(10)), std::nullopt);
}

TEST_F(BeginTimesTest, AWallClockThatWasSetBackDoesNotProlongTheWait) {
  EXPECT_EQ(add(job_of(1), minutes(10), minutes(-60)), now.instant + minutes(10));
}

TEST_F(BeginTimesTest, ATaskHasNoTimeOfItsOwn) {
  EXPECT_EQ(add(job_of(1, 1), minutes(10), minutes(0)), std::nullopt);
}

TEST_F(BeginTimesTest, ADelayCountsFromTheOtherJobsStart) {
  auto& first = put(job_of(1));
  const auto& second = put(job_of(2), {.dependencies = {{.job = first.id, .from_start = true, .delay = minutes(5)}}});
  begins.add(now, jobs, second);
  EXPECT_EQ(begins.of(second.id), std::nullopt) << "the other job has not started";
  std::get<Delegated>(start(first).state).started_at = ago(minutes(2));
  begins.add(now, jobs, second);
  EXPECT_EQ(begins.of(second.id), now.instant + minutes(3));
}

TEST_F(BeginTimesTest, TheLatestTimeCountsUntilItIsErased) {
  const auto& never_started = end(put(job_of(1)));
  begins.delay_after(now, job_of(2), minutes(5), never_started);
  begins.delay_after(now, job_of(2), minutes(1), never_started);
  EXPECT_EQ(begins.of(job_of(2)), now.instant + minutes(5));
  begins.erase(job_of(2));
  EXPECT_EQ(begins.of(job_of(2)), std::nullopt);
}

}  // namespace
}  // namespace hansa::test
