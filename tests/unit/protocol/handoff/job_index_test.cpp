#include "protocol/handoff/jobs/job_index.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct JobIndexTest : JobTableKit {
  JobIndex index;
  JobRecord& job = put(job_of(1), {.user = "mei"});

  void update() { index.update(*jobs.get(job.id), wujiang); }
};

TEST_F(JobIndexTest, AJobIsKnownAtItsHostAndWhereverItHasADuty) {
  start(job).duties = {{.host = suzhou}};
  update();
  EXPECT_THAT(index.known_at(taihu), ElementsAre(job.id));
  end(job);
  update();
  EXPECT_FALSE(index.has_jobs_at(taihu));
  EXPECT_THAT(index.known_at(suzhou), ElementsAre(job.id));
}

TEST_F(JobIndexTest, TheOwnSiteIsNotListed) {
  job.state = Delegated{.host = wujiang};
  update();
  EXPECT_THAT(index.known_at(wujiang), IsEmpty());
}

TEST_F(JobIndexTest, AKeyFindsOnlyItsUsersJobUntilItIsRemoved) {
  job.idempotency_key = "monday";
  index.add_key(job);
  EXPECT_EQ(index.with_key({.user = "mei"}, "monday"), job.id);
  EXPECT_EQ(index.with_key({.user = "lin"}, "monday"), std::nullopt);
  index.remove_key(job);
  EXPECT_EQ(index.with_key({.user = "mei"}, "monday"), std::nullopt);
}

TEST_F(JobIndexTest, AnEmptyKeyFindsNothing) {
  index.add_key(job);
  EXPECT_EQ(index.with_key({.user = "mei"}, ""), std::nullopt);
}

}  // namespace
}  // namespace hansa::test
