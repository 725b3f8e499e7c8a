// Fair shares at one whole site: usage as it is measured and told, weights, and what is kept and shown.
#include <gtest/gtest.h>

#include "messages/outlook.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

// Four jobs run at a time, a minute each.
struct SharesAtSite : testing::Test {
  static JobRequest job_of(const std::string& user) {
    auto request = PolicySite::nodes(1, minutes(10));
    request.user = user;
    request.wishes.sites = {taihu};
    return request;
  }
  void submit(const std::string& user, int count) {
    for (int i = 0; i < count; ++i) ASSERT_TRUE(site->ask<Submitted>({.user = user}, SubmitJobs{{{job_of(user)}}}));
  }
  void award(const std::string& user, int count, const ShareClaim& claim = {}) {
    const auto request = job_of(user);
    for (int i = 0; i < count; ++i) {
      const auto bid = std::get<Bid>(site->call(request));
      const auto run = run_of(++guests, 1);
      site->hear(Award{.tasks = {{.bid = bid.bids.front(), .run = run, .request = request, .share = claim}}});
      site->confirm(run);
    }
  }
  // Ends the oldest run so often, and counts whose runs start then.
  std::map<std::string, int> starts_after(int ends) {
    std::map<std::string, int> counts;
    for (int i = 0; i < ends; ++i) {
      site->pass(seconds(15));
      site->end(RunKey(site->started.at(ended++).run));
      ++counts[site->brain->host().find(site->started.back().run)->record.request->user];
    }
    return counts;
  }

  std::unique_ptr<PolicySite> site = std::make_unique<PolicySite>();
  std::size_t ended = 0;
  std::uint64_t guests = 0;
};

TEST_F(SharesAtSite, ASingleJobPassesAnotherUsersFloodAndWhySaysSo) {
  submit("ana", 50);
  site->pass(seconds(1));
  submit("bo", 1);
  const auto why = [&](std::uint64_t number) {
    return site->ask<Why>({.is_operator = true}, WhyJob{{.site = taihu, .number = number}})->job.queue.code;
  };
  EXPECT_EQ(why(51), ReasonCode::queue_has_turn);
  EXPECT_EQ(why(5), ReasonCode::queue_gives_way);
  EXPECT_EQ(starts_after(1)["bo"], 1);
}

TEST_F(SharesAtSite, WithSharesTurnedOffItWaitsForTheFlood) {
  site = std::make_unique<PolicySite>(PolicyRules{}, std::vector<Pool>{},
                                      ControllerOptions{.site = taihu, .fair_shares = false});
  submit("ana", 50);
  site->pass(seconds(1));
  submit("bo", 1);
  EXPECT_EQ(starts_after(40)["bo"], 0);
  EXPECT_FALSE(site->ask<ShareList>({}, GetShares{})->enabled);
}

TEST_F(SharesAtSite, TwoFloodsShareTheSiteByTheirWeights) {
  site->reload({.weights = {{ShareKind::user, "b*", 3}}});
  submit("ana", 100);
  submit("bo", 100);
  EXPECT_NEAR(starts_after(100)["bo"], 75, 5);
}

TEST_F(SharesAtSite, AnOriginCountsAsOneHoweverManyUsersItHasAndWhateverItClaims) {
  for (const auto* user : {"cy", "di", "ed"}) award(user, 30, {.user = {.weight = 1'000}});
  submit("ana", 90);
  EXPECT_NEAR(starts_after(80)["ana"], 42, 5);
}

TEST_F(SharesAtSite, AnOriginGetsWhatItsWeightAtTheHostSays) {
  site->reload({.weights = {{ShareKind::site, "wujiang", 3}}});
  submit("ana", 90);
  award("cy", 90);
  EXPECT_NEAR(starts_after(80)["cy"], 60, 5);
}

TEST_F(SharesAtSite, AnOriginsWordOfUsageElsewhereOrdersItsOwnUsers) {
  award("cy", 10);
  award("di", 10, {.user = {.usage = 1e6}});
  award("ed", 10, {.user = {.usage = 1e3}});
  EXPECT_EQ(starts_after(16)["di"], 0);
}

TEST_F(SharesAtSite, WhoMayNotSeeTheJobsOfOthersSeesOnlyTheirOwnAccount) {
  submit("ana", 2);
  submit("bo", 1);
  site->pass(seconds(100));
  EXPECT_EQ(site->ask<ShareList>({.user = "bo"}, GetShares{})->shares.size(), 2u);
  const auto own = site->ask<ShareList>({.user = "bo", .sees_others = false}, GetShares{})->shares;
  ASSERT_EQ(own.size(), 1u);
  EXPECT_NEAR(own[0].usage, 400, 1);
  EXPECT_NEAR(own[0].part_of_usage, 1.0 / 3, 0.001);
}

JobRequest under_budget(const std::string& budget, const std::string& user) {
  JobRequest request{.user = user};
  request.home.edit().budget = budget;
  return request;
}

TEST(FairShares, BudgetsAreComparedBeforeTheirUsers) {
  FairShares shares(taihu, nullptr);
  const auto told = [&](const char* budget, double of_budget, const char* user, double of_user) {
    return shares.hear({}, wujiang, under_budget(budget, user), {{.usage = of_user}, budget, {.usage = of_budget}});
  };
  const auto idle = told("large", 900, "ana", 0), busy = told("large", 900, "bo", 900),
             other = told("small", 50, "cy", 50);
  EXPECT_TRUE(shares.goes_before(idle, busy, {}));
  EXPECT_TRUE(shares.goes_before(other, idle, {}));
  EXPECT_FALSE(shares.goes_before(idle, other, {}));
  EXPECT_EQ(shares.owner_of(wujiang, under_budget("large", "ana")), idle);
}

TEST(FairShares, AnOriginCountsRunsElsewhereAndKeepsThatOverARestart) {
  const auto policy = std::make_shared<RulePolicy>(PolicyRules{.weights = {{ShareKind::budget, "lab", 5}}});
  FairShares shares(taihu, policy), restarted(taihu, policy);
  Origin::Job job;
  job.record.request = under_budget("lab", "ana");
  job.record.state = Delegated{.host = wujiang, .started = true};
  shares.follow(Instant{}, JobId{}, &job);
  const Now end{Instant{seconds(1'000)}, WallTime{1'000'000}};
  shares.follow(end.instant, JobId{}, static_cast<const Origin::Job*>(nullptr));
  Effects out;
  shares.keep(end, out);
  const Now week_later{Instant{seconds(5)}, WallTime{1'000'000 + 7 * 86'400'000}};
  restarted.restore(week_later, {{documents::shares, std::get<PutDocument>(out.persist.at(0)).bytes}});
  const auto claim = restarted.claim_for(week_later.instant, *job.record.request);
  EXPECT_NEAR(claim->user.usage, 500, 1);
  EXPECT_NEAR(claim->of_budget.usage, 500, 1);
  EXPECT_EQ(claim->of_budget.weight, 5);
}

TEST(FairShares, AnOriginWithEndlessNamesAndWildFiguresFillsOnlyItsOwnAccounts) {
  FairShares shares(taihu, nullptr);
  const ShareClaim wild{.user = {.weight = -1, .usage = std::nan(""), .spread = 7}};
  for (std::size_t i = 0; i < FairShares::accounts_per_origin_max + 100; ++i)
    shares.hear({}, wujiang, {.user = std::to_string(i)}, wild);
  shares.own({.user = "ana"});
  const auto list = shares.list({}, {}).shares;
  EXPECT_EQ(list.size(), FairShares::accounts_per_origin_max + 2);
  EXPECT_TRUE(std::ranges::all_of(list, [](const ShareView& each) { return each.weight > 0 && each.factor == 1; }));
}

TEST(UsageMeter, ADifferenceCountsOnlyBeyondWhatVariedRunsExplain) {
  const auto after = [](std::initializer_list<int> runs_s) {
    UsageMeter meter;
    Instant now{};
    for (const auto run_s : runs_s) {
      meter.start(now, 1);
      meter.stop(now += seconds(run_s), 1, seconds(run_s));
    }
    return meter.figures(now, 1);
  };
  EXPECT_TRUE(has_clearly_used_less(after({100, 100, 100}), after({100, 100, 100, 100})));
  EXPECT_FALSE(has_clearly_used_less(after({10, 280, 10}), after({370, 10, 10, 10})));
  EXPECT_TRUE(has_clearly_used_less(after({}), after({370, 10, 10, 10})));
}

TEST_F(SharesAtSite, AnOrganisationGainsNothingByBudgetsAndMembers) {
  for (const std::string digit : {"1", "2", "3", "4"})
    award("org:aaaaaaaa:000000000000000" + digit, 15, {.budget = "aaaaaaaa:" + digit});
  const std::string alone = "org:bbbbbbbb:0000000000000001";
  award(alone, 40, {.budget = "bbbbbbbb:main"});
  EXPECT_NEAR(starts_after(40)[alone], 20, 5);
}

}  // namespace
}  // namespace hansa::test
