// What members see of other regions, and where their jobs go. The federation's checkers search every message on an
// outer link for the members' names and keys.
#include <gtest/gtest.h>

#include "protocol/wire/decline_text.hpp"
#include "tests/sim/centres/idle_regions.hpp"
#include "tests/sim/centres/regional.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;

struct Regions : Regional {
  std::vector<Pool> pools_behind(const std::string& centre) {
    return site(0).controller().capacity().find(SiteName{centre})->record.pools;
  }
};
using Tiers = Regions;

class KeptOutOf final : public Policy {
 public:
  explicit KeptOutOf(std::string region) : region_(std::move(region)) {}
  SendRuling on_send(const SendAsk& ask) const override {
    return {.allowed = ask.region != region_, .rule = "keep", .why = {}};
  }

 private:
  std::string region_;
};

TEST_F(Regions, AJobRunsInTheOtherRegionAndKeepsItsNumber) {
  found(Layout::two_regions);
  submit(0, request(1));
  const auto id = submit(0, request());
  pass(seconds(20));
  EXPECT_TRUE(completed(0, id));
  ASSERT_EQ(runs_at("gansu"), 1U);
  EXPECT_EQ(named("gansu").disk().runs().begin()->first.job.number, id.number);
  EXPECT_EQ(seen("runs through 2 centres"), 1U);
  expect_rest();
}

TEST_F(Regions, AMemberSeesTheOtherRegionAsOneSumAtTheLowestPricePlusTheMargins) {
  found(Layout::two_regions, {{"gansu", 1, 2, 20}, {"ningxia", 1, 3, 10}});
  const auto pools = pools_behind("centre-0a");
  ASSERT_EQ(pools.size(), 1U);
  EXPECT_EQ(pools.front().behind->region, "cn/r1");
  EXPECT_EQ(pools.front().nodes, 5U);
  EXPECT_DOUBLE_EQ(pools.front().price_per_unit_hour, 10 * 1.1 * 1.1);
  EXPECT_EQ(site(0).controller().capacity().find(SiteName{"gansu"}), nullptr);
  EXPECT_EQ(site(0).controller().membership().find(SiteName{"centre-1a"}), nullptr);
}

TEST_F(Regions, TheHostLearnsTheOriginsRegionButNoUserAndNoMailAddress) {
  found(Layout::two_regions);
  auto wanted = request();
  wanted.home.edit().mail_user = "mei@example.org";
  wanted.home.edit().billing_account = "chemistry";
  submit(0, wanted);
  pass(seconds(2));
  ASSERT_EQ(runs_at("gansu"), 1U);
  auto run = named("gansu").disk().runs().begin()->second;
  run.request.edit().route.edit().passage.clear();  // the simulation's seals hide nothing
  EXPECT_EQ(run.request->route->region, "cn/r0");
  EXPECT_NE(run.request->user, "mei");
  for (const auto* secret : {"example.org", "chemistry", "suzhou"})
    EXPECT_FALSE(encode(run).contains(secret)) << secret;
}

TEST_F(Regions, TheCheapestHostBehindTheCentresWins) {
  found(Layout::two_regions, {{"gansu", 1, 1, 20}, {"ningxia", 1, 1, 10}, {"qinghai", 1, 1, 30}});
  auto wanted = request();
  wanted.wishes.prefer = Prefer::cheapest;
  const auto id = submit(0, wanted);
  pass(seconds(20));
  EXPECT_TRUE(completed(0, id));
  EXPECT_EQ(runs_at("ningxia"), 1U);
}

TEST_F(Regions, AnArraySpreadsOverTheHostsBehindTheCentres) {
  found(Layout::two_regions, {{"gansu", 1, 4}, {"ningxia", 1, 4}});
  Submission array{.request = request()};
  for (std::int32_t task = 0; task < 40; ++task) array.array.tasks.push_back(task);
  ask<Submitted>(site(0), SubmitJobs{{array}});
  expect_rest();
  EXPECT_EQ(seen("runs through 2 centres"), 40U);
  EXPECT_GE(runs_at("gansu"), 10U);
  EXPECT_GE(runs_at("ningxia"), 10U);
}

TEST_F(Regions, AWaitingJobMovesToAHostThatBecomesFreeBehindTheSameCentre) {
  plan.duration = seconds(90);
  found(Layout::two_regions, {{"gansu", 1}, {"ningxia", 1}});
  ask<Acknowledged>(named("ningxia"), ActOnSite{.act = SiteAct::drain});
  pass(seconds(10));
  submit(0, request());
  pass(seconds(5));
  const auto waiting = submit(0, request());
  pass(seconds(5));
  ASSERT_EQ(runs_at("gansu"), 2U);
  ask<Acknowledged>(named("ningxia"), ActOnSite{.act = SiteAct::resume});
  pass(seconds(30));
  EXPECT_EQ(named("ningxia").machine().alive(), 1U);
  expect_rest();
  EXPECT_TRUE(completed(0, waiting));
}

TEST_F(Regions, TheSumsComeFromTheRivalCentreThatIsNotDrained) {
  found(Layout::rivals);
  for (const auto* drained : {"centre-1a", "centre-1b"}) {
    ask<Acknowledged>(named(drained), ActOnSite{.act = SiteAct::drain});
    pass(seconds(30));
    EXPECT_EQ(site(0).controller().capacity().find(SiteName{"centre-0a"})->units_free(), 4U) << drained;
    ask<Acknowledged>(named(drained), ActOnSite{.act = SiteAct::resume});
  }
}

TEST_F(Regions, ACancelStopsTheRunBehindTheCentres) {
  plan.duration = seconds(90);
  found(Layout::two_regions);
  const auto id = submit(0, request());
  pass(seconds(5));
  ASSERT_EQ(named("gansu").machine().alive(), 1U);
  site(0).call(an_operator, ActOnJob{.job = {site(0).name(), id.number}}, [](const ApiReply&) {});
  pass(seconds(10));
  EXPECT_EQ(named("gansu").machine().alive(), 0U);
  EXPECT_EQ(view(id).state, "CANCELLED");
  expect_rest();
}

TEST_F(Regions, AJobThatExcludesAnUnknownSiteGoesThroughNoCentre) {
  found(Layout::two_regions);
  auto wanted = request();
  wanted.wishes.excluded = {SiteName{"gansu"}};
  ask_for(0, wanted);
  pass(seconds(60));
  EXPECT_EQ(seen("passages"), 0U);
}

TEST_F(Regions, AJobIsNotRefusedWhileEitherCentreStartsAnew) {
  found(Layout::two_regions);
  for (const auto* name : {"centre-0a", "centre-1a"}) {
    federation.crash(named(name), &SimSite::crash);
    federation.start(named(name));
    for (int tenth = 0; tenth < 50; ++tenth) EXPECT_FALSE(is_refused(request())) << name << ' ' << tenth;
  }
}

TEST_F(Regions, AHostBidsForAJobWithAnOwnerOnlyIfACentreCallsAndTheOwnerIsAPseudonym) {
  found(Layout::two_regions, {{"gansu", 1}, {"ningxia", 1}});
  const auto bids_after = [&](const std::string& caller, const std::string& owner) {
    auto wanted = request();
    wanted.route = JobRoute{.owner = owner, .region = "cn/r0"};
    named("gansu").receive(
        {caller}, CallForBids{.call = {1}, .request = wanted, .count = 1, .answer_by = seconds(1), .hold = true});
    return named("gansu").controller().host().bidder().live_count();
  };
  EXPECT_EQ(bids_after("ningxia", "0123456789abcdef"), 0U);
  EXPECT_EQ(bids_after("centre-1a", "../../../../../x"), 0U);
  EXPECT_EQ(bids_after("centre-1a", "0123456789abcdef"), 1U);
}

TEST_F(Regions, ASumNeverShowsMoreFreeUnitsThanItHas) {
  found(Layout::two_regions, {{"gansu", 1, 2}});
  for (int i = 0; i < 4; ++i) submit(0, request());
  for (int tenth = 0; tenth < 300; ++tenth) {
    pass(std::chrono::milliseconds(100));
    ASSERT_LE(named("centre-0a").controller().membership().own_digest()->value.pools.at(0).units_free, 8U);
  }
}

TEST_F(Regions, ADeadCentreDelaysOnlyItsOwnRuns) {
  found(Layout::rivals, {{"gansu", 1, 2}});
  const auto first = submit(0, request());
  pass(seconds(2));
  auto& centre = federation.site(*host_of(job(0, first).state));
  federation.crash(centre, &SimSite::crash);
  const auto second = submit(0, request());
  pass(seconds(30));
  EXPECT_FALSE(completed(0, first));
  EXPECT_TRUE(completed(0, second));
  federation.start(centre);
  expect_rest();
  EXPECT_TRUE(completed(0, first));
}

TEST_F(Tiers, AJobPassesFourCentresToTheRegionThatItAsksFor) {
  found(Layout::tiers, {{"gansu", 1}, {"guizhou", 2}});
  auto wanted = request();
  wanted.wishes.region = "cn/r2";
  const auto id = submit(0, wanted);
  pass(seconds(20));
  EXPECT_TRUE(completed(0, id));
  EXPECT_EQ(runs_at("guizhou"), 1U);
  EXPECT_EQ(seen("runs through 4 centres"), 1U);
  expect_rest();
}

TEST_F(Tiers, APartitionThatIsASumSendsTheJobToItsRegion) {
  found(Layout::tiers, {{"gansu", 1, 1, 1}, {"guizhou", 2}});
  auto wanted = request(1);
  wanted.resources.pools = {"cn/r2:cpux4"};
  submit(0, wanted);
  expect_rest();
  EXPECT_EQ(runs_at("guizhou"), 1U);
}

TEST_F(Regions, ACentresStatusCountsItsPassedRunsAndItSaysWhoKnowsWhyTheyWait) {
  plan.duration = seconds(90);
  found(Layout::two_regions);
  submit(0, request());
  submit(0, request());
  pass(seconds(10));
  auto& centre = named("centre-1a");
  const auto status = ask<SiteStatus>(centre, GetStatus{});
  EXPECT_EQ(status.runs_here, 1U);
  EXPECT_EQ(status.runs_queued_here, 1U);
  const auto& passage = centre.controller().centre()->transit().passages().begin()->second;
  std::string answer;
  centre.call(an_operator, WhyJob{{site_in_job_name(passage.origin, passage.run.job.store), passage.run.job.number}},
              [&](const ApiReply& reply) { answer = reply.error().text; });
  pass(seconds(1));
  EXPECT_TRUE(answer.contains("came through the centre centre-0a")) << answer;
  centre.call(an_operator, WhyJob{{{passage.host.value + "-3fa9c1"}, 1}},
              [&](const ApiReply& reply) { answer = reply.error().text; });
  pass(seconds(1));
  EXPECT_FALSE(answer.contains("came through")) << answer;
}

TEST_F(Regions, ACentreThatHasLostItsLinkIsNotCalledBusy) {
  const Decline decline{.reason = DeclineReason::too_busy,
                        .text = Reason(ReasonCode::centre_has_no_host, {{"why", Reason(ReasonCode::not_connected)}})};
  EXPECT_EQ(reason_of(decline).code, ReasonCode::centre_has_no_host);
}

TEST_F(Tiers, AKeepRuleJudgesTheRegionWhereTheJobWouldRun) {
  found(Layout::tiers, {{"gansu", 1, 4, 1}, {"guizhou", 2}});
  site(0).set_policy(std::make_shared<KeptOutOf>("cn/r1"));
  for (int i = 0; i < 3; ++i) submit(0, request());
  expect_rest();
  EXPECT_EQ(runs_at("gansu"), 0U);
  EXPECT_EQ(seen("runs through 4 centres"), 3U);
}

TEST_F(Tiers, ARefusalNamesTheCentreThroughWhichARuleLetsNoJob) {
  found(Layout::tiers);
  site(0).set_policy(std::make_shared<KeptOutOf>("cn/r1"));
  std::string refusal;
  site(0).call({.user = "mei"}, SubmitJobs{{{.request = request()}}},
               [&](const ApiReply& reply) { refusal = reply.error().text; });
  pass(seconds(1));
  EXPECT_TRUE(refusal.contains("centre-0a")) << refusal;
}

TEST_F(Tiers, InARingNoRegionSeesItselfAndNoJobComesBack) {
  found(Layout::ring, {{"taihu", 0}, {"gansu", 1}, {"guizhou", 2}});
  for (const auto* centre : {"centre-0a", "centre-0b"}) {
    const auto pools = pools_behind(centre);
    EXPECT_EQ(pools.size(), 2U);
    for (const auto& pool : pools) EXPECT_NE(pool.behind->region, "cn/r0");
  }
  for (int i = 0; i < 20; ++i) submit(0, request());
  expect_rest();
  EXPECT_GT(seen("passages"), 0U);
  for (const auto& [key, run] : named("taihu").disk().runs()) EXPECT_EQ(run.origin.value, "suzhou");
}

TEST_F(Tiers, ARegionThatHasGoneLeavesNoFreeUnitsInTheRing) {
  found(Layout::ring, {{"gansu", 1}, {"guizhou", 2}});
  federation.crash(named("guizhou"), &SimSite::crash);
  pass(seconds(120));
  for (const auto* centre : {"centre-0a", "centre-0b"}) {
    for (const auto& pool : site(0).controller().capacity().find(SiteName{centre})->digest->pools)
      EXPECT_EQ(pool.units_free, pool.pool.starts_with("cn/r2:") ? 0U : 4U) << centre << ' ' << pool.pool;
  }
}

TEST(IdleMembers, TrafficDoesNotGrowWithTheSizeOfAnotherRegion) {
  const auto small = IdleRegions({3, 3}).measure(seconds(120), seconds(300));
  const auto large = IdleRegions({3, 24}).measure(seconds(120), seconds(300));
  EXPECT_EQ(small.pools_seen, 4U);
  EXPECT_EQ(large.pools_seen, 4U);
  EXPECT_LT(large.of_member, 1.1 * small.of_member);
  EXPECT_LT(large.on_outer_link, 1.1 * small.on_outer_link);
}

TEST(IdleMembers, GetNewRoundTripsTheMoreRarelyTheMorePoolsTheySee) {
  IdleRegions regions(std::vector<std::size_t>(12, 3));
  regions.measure(seconds(120), seconds(1));
  const auto pools = [&] { return regions.sites().front()->controller().capacity().find({"centre-0a"})->record.pools; };
  auto known = pools();
  std::size_t changes = 0;
  for (int second = 0; second < 300; ++second) {
    regions.run_until(regions.timeline().now() + seconds(1));
    changes += std::exchange(known, pools()) == pools() ? 0 : 1;
  }
  ASSERT_EQ(known.size(), 44U);
  EXPECT_LE(changes, (300 / known.size()) + 1);
}

}  // namespace
}  // namespace hansa::sim
