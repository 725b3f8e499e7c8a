// What operators do to a site, and what its status says.
#include "protocol/controller/api/site_actions.hpp"

#include <gmock/gmock.h>

#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct SiteActionsTest : testing::Test, Bench {
  SiteActions actions{taihu, condition, membership, placement.placer, origin, host};
};

TEST_F(SiteActionsTest, ADrainedSiteGivesGuestsBackAndRemembersThatItIsDrained) {
  take_guest(nodes(1));
  did([&] { EXPECT_TRUE(actions.plan(now, {}, out)); });
  EXPECT_EQ(condition.closed_to_guests(), DeclineReason::draining);
  EXPECT_EQ(count_sent<Return>(wujiang), 1);
  const auto facts = all_of_type<PutFact>(out.persist);
  ASSERT_EQ(facts.size(), 1u);
  EXPECT_EQ(facts.front(), (PutFact{"draining", 1}));
}

TEST_F(SiteActionsTest, JobsThatWaitAreLookedAtAgainWhenTheSiteResumes) {
  const auto job = submit(nodes(1));
  ASSERT_TRUE(actions.plan(now, {}, out));
  origin.take_changed();
  actions.resume(now, out);
  EXPECT_FALSE(condition.closed_to_guests());
  EXPECT_EQ(origin.take_changed(), std::vector{job});
}

TEST_F(SiteActionsTest, ALivingSiteIsForgottenOnlyWhenTheOperatorInsists) {
  EXPECT_FALSE(actions.forget(now, root, {.site = wujiang}, nullptr, out));
  EXPECT_TRUE(actions.forget(now, root, {.site = wujiang, .even_if_alive = true}, nullptr, out));
  EXPECT_FALSE(actions.forget(now, root, {.site = taihu}, nullptr, out));
  EXPECT_FALSE(actions.forget(now, root, {.site = {"nowhere"}}, nullptr, out));
}

TEST_F(SiteActionsTest, ASiteIsReadyToLeaveWhenNoJobIsSharedWithOthers) {
  const auto job = submit(nodes(1));
  delegate_to(wujiang, job);
  EXPECT_FALSE(actions.may_leave({}));
  EXPECT_FALSE(actions.may_leave({.cancels_guests = true}));
  EXPECT_TRUE(actions.may_leave({.at_once = true}));
}

TEST_F(SiteActionsTest, ARefusedLeaveNamesTheFirstJobsThatAreElsewhere) {
  delegate_to(wujiang, submit(nodes(1)));
  EXPECT_THAT(actions.may_leave({}).error().text, testing::HasSubstr("1 of this site elsewhere: taihu-1. Nothing"));
  for (int more = 0; more < 5; ++more) delegate_to(wujiang, submit(nodes(1)));
  EXPECT_THAT(actions.may_leave({}).error().text, testing::HasSubstr("taihu-4, taihu-5, …. Nothing"));
}

TEST_F(SiteActionsTest, LeavingClosesTheSiteForAWhileAndKeepsAnOperatorsDrain) {
  actions.wind_down(now, out);
  EXPECT_TRUE(condition.closed_to_guests());
  actions.open_again();
  EXPECT_FALSE(condition.closed_to_guests());
  ASSERT_TRUE(actions.plan(now, {}, out));
  actions.wind_down(now, out);
  actions.open_again();
  EXPECT_TRUE(condition.draining);
}

TEST_F(SiteActionsTest, TheWorstProblemIsTheOneThatIsSaid) {
  condition.backend_problem = "slurmctld does not answer";
  EXPECT_EQ(condition.problem(), "slurmctld does not answer");
  condition.disk_full = true;
  EXPECT_EQ(condition.closed_to_guests(), DeclineReason::disk_full);
  EXPECT_EQ(condition.problem(), "the disk is full: no new jobs or bids");
}

}  // namespace
}  // namespace hansa::test
