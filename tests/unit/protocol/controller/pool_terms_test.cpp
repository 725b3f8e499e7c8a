// What a site does with a pool that has no price, and with jobs that exceed a pool's limits.
#include <gmock/gmock.h>

#include "messages/pools.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

class PoolTerms : public testing::Test {
 protected:
  static std::string answer_of(PolicySite& site, const JobRequest& asked) {
    const auto answer = site.call(asked);
    const auto* decline = std::get_if<Decline>(&answer);
    return decline != nullptr ? decline->text.text() : "a bid";
  }
  std::string answer_under(const PolicyRules& rules) const {
    PolicySite site(rules, {gpu}, options);
    return answer_of(site, request);
  }
  std::vector<std::string> warnings_of(PolicySite& site) const {
    std::vector<std::string> texts;
    const auto status = site.ask<SiteStatus>(user, GetStatus{});
    for (const auto& problem : status->problems) {
      if (problem.is_warning) texts.push_back(to_text(problem.what));
    }
    return texts;
  }

  Pool gpu{.name = "gpu", .model = "a100", .nodes = 4, .per_node = {.accelerators = 4, .cores = 4}};
  ControllerOptions options{.site = taihu, .billing = {.prices_required = true}};
  JobRequest request{.name = "train", .user = "mei", .resources = {.per_node = {.accelerators = 1, .cores = 1}}};
  const Caller user{.user = "mei"};
  const std::string no_price = "prices: the pool gpu takes no guests until its operator gives it a price";
};

TEST_F(PoolTerms, APoolWithoutAPriceTakesNoGuestsAndStatusNamesItUntilItHasOne) {
  PolicySite site({}, {gpu}, options);
  EXPECT_EQ(answer_of(site, request), no_price);
  EXPECT_EQ(answer_of(site, PolicySite::nodes(1)), "a bid");
  EXPECT_THAT(warnings_of(site), testing::ElementsAre(testing::HasSubstr("take no guests: gpu;")));
  const auto tested = site.ask<PolicyAnswer>({.is_operator = true}, TestPolicy{.origin = wujiang, .request = request});
  EXPECT_FALSE(tested->accepted);
  EXPECT_EQ(tested->lines.at(1).why.code, ReasonCode::pool_has_no_price);
  site.reload({.prices = {{"gpu", 0}}});
  EXPECT_EQ(answer_of(site, request), "a bid");
  EXPECT_THAT(warnings_of(site), testing::IsEmpty());
}

TEST_F(PoolTerms, NoPoolShowsFreeUnitsWhileTheBatchSystemDoesNotAnswer) {
  PolicySite site;
  const auto shown = [&] { return site.ask<SiteList>(user, ListSites{})->sites.front().pools.at(0); };
  const auto before = shown();
  EXPECT_EQ(before.units_free, 16u);
  site.hear_backend(LoadReported{.problem = "Slurm does not answer"});
  EXPECT_EQ(shown().units_free, 0u);
  EXPECT_EQ(shown().largest_nodes, 0u);
  EXPECT_GT(shown().wait_small_s, 0u);
  site.hear_backend(LoadReported{});
  EXPECT_EQ(shown(), before);
}

TEST_F(PoolTerms, APriceOfZeroInThePoolsTableKeepsItFree) {
  gpu = parse_pool("name=gpu,model=a100,nodes=1,accelerators=4,cpus=4,price=0").value();
  EXPECT_EQ(answer_under({}), "a bid");
}

TEST_F(PoolTerms, ARuleOpensAPoolWithoutAPriceOnlyToGuestsWhosePriceItSets) {
  EXPECT_EQ(answer_under({.guests = {{.name = "friends", .price = 3}}}), "a bid");
  EXPECT_EQ(answer_under({.guests = {{.name = "friends", .price_factor = 0.5}}}), no_price);
  EXPECT_EQ(answer_under({.price_rules = {{.sites = {"wujiang"}, .price = 3}}}), "a bid");
  EXPECT_EQ(answer_under({.price_rules = {{.sites = {"kunshan"}, .price = 3}}}), no_price);
}

TEST_F(PoolTerms, AnOlderSiteStillGivesSuchAPoolAwayButSaysSo) {
  PolicySite site({}, {gpu});
  EXPECT_EQ(answer_of(site, request), "a bid");
  EXPECT_THAT(warnings_of(site), testing::ElementsAre(testing::HasSubstr("for free: gpu;")));
}

TEST_F(PoolTerms, TheSitesOwnUsersNeedNoPrice) {
  PolicySite site({}, {gpu}, options);
  ASSERT_TRUE(site.ask<Submitted>(user, SubmitJobs{{{.request = request}}}));
  EXPECT_EQ(site.started.size(), 1u);
}

TEST_F(PoolTerms, AJobAboveALimitGetsNoBidAndIsRefusedWithTheLimit) {
  gpu.time_limit_max = std::chrono::hours(1);
  gpu.nodes_max = 2;
  PolicySite site({}, {gpu});
  EXPECT_EQ(answer_of(site, request), "a bid") << "it asks for exactly the limit";
  request.resources.nodes = 3;
  EXPECT_THAT(answer_of(site, request), testing::HasSubstr("MaxNodes"));
  request.resources.nodes = 2;
  request.resources.time_limit += seconds(1);
  EXPECT_THAT(answer_of(site, request), testing::HasSubstr("MaxTime"));
  const auto submitted = site.ask<Submitted>(user, SubmitJobs{{{.request = request}}});
  ASSERT_FALSE(submitted);
  EXPECT_THAT(submitted.error().text, testing::HasSubstr("MaxTime"));
}

TEST_F(PoolTerms, AJobThatNamesNoTimeLimitGetsOneThatThePoolAllows) {
  gpu.time_limit_max = minutes(30);
  PolicySite site({}, {gpu});
  const auto submitted = site.ask<Submitted>(user, SubmitJobs{{{.request = request, .names_time_limit = false}}});
  ASSERT_TRUE(submitted);
  EXPECT_EQ(submitted->time_limit, minutes(30));
}

}  // namespace
}  // namespace hansa::test
