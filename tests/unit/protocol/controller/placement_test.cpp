// Where jobs of this site go, and what is remembered of those who had them.
#include <gmock/gmock.h>

#include "hansa/types/site_abilities.hpp"
#include "protocol/market/admission.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;

struct PlacementTest : testing::Test, Bench {
  void look_at(const JobId& job) {
    did([&] {
      placement.placer.job_changed(now, job, origin.find(job), out);
      placement.market.ask_for_fresh(now, out);
      placement.placer.hear_market(now, out);
    });
  }
  const SiteName* place_of(const JobId& job) { return host_of(origin.find(job)->record.state); }
};

TEST_F(PlacementTest, AJobGoesHomeWhenHomeStartsItNow) {
  const auto job = submit(nodes(4));
  look_at(job);
  ASSERT_TRUE(place_of(job));
  EXPECT_EQ(*place_of(job), taihu);
  EXPECT_EQ(host.runs().size(), 1u);
}

TEST_F(PlacementTest, TheLoadOfASiteCountsItsJobsWhereverTheyWaitUntilTheyEnd) {
  const auto here = submit(nodes(3)), away = submit(nodes(2));
  EXPECT_EQ(placement.load.follow(here), 0u) << "it is in no queue yet";
  look_at(here);
  EXPECT_EQ(host.runs().begin()->second.load_percent, 75u);
  const auto run = delegate_to(wujiang, away);
  EXPECT_EQ(placement.load.follow(away), 125u);
  EXPECT_EQ(placement.load.follow(here), 75u) << "later jobs do not count against it";
  EXPECT_EQ(placement.facts.load_with(nodes(1)), 150u);
  EXPECT_EQ(placement.facts.load_with(nodes(5)), 0u) << "this site could not run it alone";
  origin.step(now, wujiang, Finished{.run = run}, out);
  placement.load.follow(away);
  EXPECT_EQ(placement.facts.load_with(nodes(1)), 100u);
}

TEST_F(PlacementTest, OnlyOtherSitesNeedTheLabelsForHosts) {
  auto request = nodes(1);
  request.wishes.host_labels = {merges_label};
  const auto at_site_with = [&](const std::vector<std::string>& labels) {
    return why_not(
        request,
        {.site = wujiang, .region = options.region, .labels = labels, .pools = pools, .datasets = options.datasets});
  };
  EXPECT_FALSE(placement.eligibility.why_not_here(request));
  EXPECT_EQ(at_site_with({}), Reason(ReasonCode::host_cannot_merge));
  EXPECT_FALSE(at_site_with({merges_label}));
}

TEST_F(PlacementTest, AJobThatNobodyCanHaveWaitsWithAReason) {
  condition.draining = true;
  const auto job = submit(nodes(4));
  look_at(job);
  EXPECT_FALSE(place_of(job));
  EXPECT_EQ(origin.find(job)->record.reason.why(), ReasonCode::resources);
}

TEST_F(PlacementTest, HomeIsPassedOverForAWhileAfterItGaveAJobBack) {
  const auto job = submit(nodes(1));
  const auto run = queue_at_home(job);
  placement.placer.not_kept(now, taihu, run);
  EXPECT_TRUE(placement.home.is_passed_over(now, job));
  ASSERT_TRUE(placement.home.deadline());
  now.instant = *placement.home.deadline();
  EXPECT_THAT(placement.home.take_due(now.instant), testing::ElementsAre(job));
  EXPECT_FALSE(placement.home.is_passed_over(now, job));
}

TEST_F(PlacementTest, ARequestIsRefusedForGoodOnlyWhenTheSiteCouldKnow) {
  condition.started_at = now.instant;
  EXPECT_FALSE(placement.eligibility.refuse(now, nodes(5))) << "others may have larger pools";
  now.instant += minutes(1);
  const auto refused = placement.eligibility.refuse(now, nodes(5));
  ASSERT_TRUE(refused);
  EXPECT_THAT(refused->text, HasSubstr("here, no pool can run it"));
  EXPECT_FALSE(placement.eligibility.refuse(now, nodes(4)));
}

TEST_F(PlacementTest, TheSpeedOfALinkIsMeasuredByFilesThatCame) {
  auto request = nodes(1);
  request.bundle_bytes = 10'000'000;
  const auto run = take_guest(request);
  placement.speeds.follow(now, {FetchInputs{.run = run, .origin = wujiang, .payload = {}}});
  now.instant += seconds(10);
  placement.speeds.hear(now, InputsReady{.run = run});
  EXPECT_EQ(placement.speeds.bytes_per_second(wujiang), 1'000'000);
  EXPECT_EQ(placement.facts.link(wujiang).bytes_per_second, 1'000'000);
  EXPECT_EQ(placement.speeds.bytes_per_second(suzhou), 0);
}

TEST_F(PlacementTest, ABrokenPromiseIsRememberedOverARestart) {
  const auto job = submit(nodes(1));
  promises.made(now.instant, job, {.site = suzhou, .start = now.instant});
  const auto run = delegate_to(suzhou, job);
  promises.hear(now, wujiang, Refused{.run = run});
  EXPECT_EQ(promises.reputation().counts(now.instant, wujiang).broken, 0) << "it does not have the job";
  promises.hear(now, suzhou, Refused{.run = run});
  EXPECT_EQ(promises.reputation().counts(now.instant, suzhou).broken, 1);
  did([&] { promises.keep_reputation(now, out); });
  const auto kept = all_of_type<PutDocument>(out.persist);
  ASSERT_EQ(kept.size(), 1u);
  Bench after;
  after.promises.restore(now, {{kept.front().name, kept.front().bytes}});
  EXPECT_GT(after.promises.reputation().counts(now.instant, suzhou).broken, 0.9);
}

}  // namespace
}  // namespace hansa::test
