// What an operator's rules do to guests, to what this site's own users send away, and to what is under way when they
// change.
#include <gmock/gmock.h>

#include "tests/unit/protocol/controller/callers.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

const PolicyRules nobody{.accept_otherwise = false};
const PolicyRules half_is_kept{.kept_for_own_users = 0.5};

std::string why_declined(const Message& answer) {
  const auto* decline = std::get_if<Decline>(&answer);
  if (!decline) return "it was not declined";
  return std::string(to_word(decline->reason)) + ": " + decline->text.text();
}
Bid bid_in(const Message& answer) {
  const auto* bid = std::get_if<Bid>(&answer);
  return bid ? *bid : Bid{};
}
std::size_t offered(const Message& answer) {
  return bid_in(answer).bids.size();
}

// --- Guests ---------------------------------------------------------------------------------------------------------

TEST(GuestsUnderPolicy, AreToldWhichRuleDeclinesThem) {
  PolicySite site({.accept_otherwise = false, .guests = {{.name = "short-ones", .time_max = minutes(30)}}});
  EXPECT_THAT(why_declined(site.call(PolicySite::nodes(1))),
              StartsWith("policy: short-ones: it accepts jobs of at most 0.5 h"));
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1, minutes(10)))), 1u);
}

TEST(GuestsUnderPolicy, AreInTheOperatorsBookWithWhoAskedAndHowItWasDecided) {
  PolicySite site(nobody);
  site.call(PolicySite::nodes(1));
  ASSERT_FALSE(site.noted.empty());
  EXPECT_EQ(site.noted.back().actor, "mei@wujiang");
  EXPECT_FALSE(site.noted.back().allowed);
  EXPECT_THAT(site.noted.back().text, HasSubstr("declined"));
}

TEST(GuestsUnderPolicy, PayThePriceOfTheRuleThatTakesThemIn) {
  PolicySite site({.guests = {{.name = "neighbours", .sites = {"wujiang"}, .price_factor = 0.5}}});
  const auto answer = site.call(PolicySite::nodes(1));
  ASSERT_EQ(offered(answer), 1u);
  EXPECT_EQ(bid_in(answer).price_per_hour, 4) << "four cores at half of 2 an hour";
}

TEST(GuestsUnderPolicy, AreOfferedNothingOfWhatIsKeptForOwnUsers) {
  PolicySite site(half_is_kept);
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1), 4)), 2u) << "two of four nodes";
  EXPECT_THAT(why_declined(site.call(PolicySite::nodes(1))), StartsWith("policy: kept-for-own-users: "));
}

TEST(GuestsUnderPolicy, LeaveRoomForOthersWhenABidIsReleasedOrARunEnds) {
  PolicySite site(half_is_kept);
  const auto run = site.take_in(PolicySite::nodes(1));
  const auto second = site.call(PolicySite::nodes(1));
  ASSERT_EQ(offered(second), 1u);
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1))), 0u);
  site.hear(Release{.bids = bid_in(second).bids});
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1))), 1u);
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1))), 0u);
  site.end(run);
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1))), 1u);
}

std::size_t nodes_for_range_under(const PolicyRules& rules) {
  PolicySite site(rules);
  auto request = PolicySite::nodes(1);
  request.resources.spread = {.nodes_max = 3, .grows = true};
  const auto* start = site.start_of(site.take_in(request));
  EXPECT_EQ(start->may_grow, start->allocation.nodes.size() > 1) << "a batch system is told the same";
  return start->allocation.nodes.size();
}

TEST(GuestsUnderPolicy, GetMoreThanTheFewestOfARangeOnlyWhereNoLimitCouldBePassed) {
  EXPECT_EQ(nodes_for_range_under({}), 3u);
  EXPECT_EQ(nodes_for_range_under({.accept_otherwise = false, .guests = {{.name = "few", .nodes_max = 3}}}), 3u);
  EXPECT_EQ(nodes_for_range_under({.accept_otherwise = false, .guests = {{.name = "few", .nodes_max = 2}}}), 1u);
  EXPECT_EQ(nodes_for_range_under(half_is_kept), 1u);
  EXPECT_EQ(nodes_for_range_under({.guests = {{.name = "cheap", .nodes_max = 2, .price_factor = 0.5}}}), 1u);
}

TEST(GuestsUnderPolicy, OfOneSiteGetNoMoreThanTheirShare) {
  PolicySite site({.share_of_one_site_max = 0.25});
  site.take_in(PolicySite::nodes(1));
  EXPECT_THAT(why_declined(site.call(PolicySite::nodes(1))), StartsWith("policy: share-of-one-site: "));
}

TEST(GuestsUnderPolicy, RunAsTheAccountThatTheirUserIsMappedToAndOwnJobsDoNot) {
  PolicySite site({.accounts = {{.guest = "mei@wujiang", .account = "guest-mei"}}, .account_otherwise = "guests"});
  const auto mapped = site.take_in(PolicySite::nodes(1));
  auto request = PolicySite::nodes(1);
  request.user = "ana";
  const auto other = site.take_in(request);
  ASSERT_TRUE(site.start_of(mapped) && site.start_of(other));
  EXPECT_EQ(site.start_of(mapped)->account, "guest-mei");
  EXPECT_EQ(site.start_of(other)->account, "guests");
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = PolicySite::nodes(1)}}}));
  EXPECT_EQ(site.started.back().account, "");
}

// --- Own users ------------------------------------------------------------------------------------------------------

TEST(OwnUsersUnderPolicy, KeepAJobAtHomeThatASendRuleKeeps) {
  PolicySite site({.send = {{.name = "secrets", .allow = false, .names = {"secret-*"}}}});
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = PolicySite::nodes(4)}}})) << "home is full from here on";
  site.said.clear();
  auto request = PolicySite::nodes(4);
  request.name = "secret-plan";
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = request}}}));
  EXPECT_EQ(site.count_said<CallForBids>(), 0);
  request.name = "open";
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = request}}}));
  EXPECT_EQ(site.count_said<CallForBids>(), 1);
}

TEST(OwnUsersUnderPolicy, SendNothingUnderABidThatCameBeforeTheRuleChanged) {
  PolicySite site;
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = PolicySite::nodes(4)}}}));
  site.said.clear();
  ASSERT_TRUE(site.ask<Submitted>(mei, SubmitJobs{{{.request = PolicySite::nodes(4)}}}));
  const auto calls = all_of_type<CallForBids>(site.said);
  ASSERT_EQ(calls.size(), 1u);
  site.reload({.send_otherwise = false});
  site.hear(Bid{.call = calls.front().call, .bids = {bid_of(9)}, .pool = "big", .valid_for = seconds(10)});
  site.pass(seconds(5));
  EXPECT_EQ(site.count_said<Award>(), 0);
  EXPECT_GE(site.count_said<Release>(), 1) << "wujiang need not wait for it";
}

TEST(OwnUsersUnderPolicy, PassNoLimitOfAcceleratorsByARangeOfNodes) {
  auto request = PolicySite::nodes(1);
  request.resources.per_node.accelerators = 2;
  request.resources.spread = {.nodes_max = 3, .grows = true};
  for (const std::string user : {"mei", "ann"}) {
    PolicySite site({.users = {{.users = {"mei"}, .limits = {.accelerators = 2}}}},
                    {{.name = "gpu", .nodes = 4, .per_node = {.accelerators = 2, .cores = 4}}});
    request.user = user;
    ASSERT_TRUE(site.ask<Submitted>({.user = user}, SubmitJobs{{{.request = request}}}));
    EXPECT_EQ(site.started.at(0).allocation.nodes.size(), user == "mei" ? 1u : 3u);
  }
}

TEST(OwnUsersUnderPolicy, AreHeldToTheirLimitsWithEachTaskOfAnArrayCountedAndOperatorsAreNot) {
  PolicySite site({.users = {{.users = {"mei"}, .limits = {.jobs = 3}}}});
  const SubmitJobs two{{{.request = PolicySite::nodes(1), .array = {.tasks = {1, 2}}}}};
  ASSERT_TRUE(site.ask<Submitted>(mei, two));
  const auto refused = site.ask<Submitted>(mei, two);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().text, HasSubstr("user mei already has 2 and asks for 2 more, but the limit here is 3"));
  EXPECT_TRUE(site.ask<Submitted>({.user = "mei", .is_operator = true}, two));
}

// --- A reload -------------------------------------------------------------------------------------------------------

TEST(AReload, ChangesWhatComesNextAndNotWhatWasAccepted) {
  PolicySite site;
  const auto request = PolicySite::nodes(1);
  const auto answer = site.call(request);
  ASSERT_EQ(offered(answer), 1u);
  const auto accepted = site.award(bid_in(answer), request);
  site.reload(nobody);
  site.confirm(accepted);
  EXPECT_TRUE(site.start_of(accepted)) << "taken in is taken in";
  EXPECT_THAT(why_declined(site.call(request)), StartsWith("policy: otherwise: "));
}

TEST(AReload, EndsBidsThatWereMadeUnderTheOlderRules) {
  PolicySite site;
  const auto request = PolicySite::nodes(1);
  const auto answer = site.call(request);
  ASSERT_EQ(offered(answer), 1u);
  site.reload(nobody);
  site.award(bid_in(answer), request);
  EXPECT_EQ(site.count_said<Refused>(), 1);
  EXPECT_EQ(site.count_said<Accepted>(), 0);
}

TEST(AReload, CountsWhatGuestsHaveAlready) {
  PolicySite site;
  site.take_in(PolicySite::nodes(2));
  site.reload(half_is_kept);
  EXPECT_THAT(why_declined(site.call(PolicySite::nodes(1))), HasSubstr("8 of 8 units of cpu are promised to them"));
}

// --- hansa policy test ----------------------------------------------------------------------------------------------

TEST(ATestOfPolicy, AnswersWhatWouldDecideAndHoldsNothing) {
  PolicySite site({.kept_for_own_users = 0.5, .account_otherwise = "guests"});
  const TestPolicy question{.origin = wujiang, .request = PolicySite::nodes(2)};
  for (int again = 0; again < 2; ++again) {
    const auto answer = site.ask<PolicyAnswer>(mei, question);
    ASSERT_TRUE(answer);
    EXPECT_TRUE(answer.value().accepted);
    EXPECT_EQ(answer.value().account, "guests");
    ASSERT_EQ(answer.value().lines.size(), 1u);
    EXPECT_EQ(answer.value().lines.front().price_per_hour, 16);
  }
  site.take_in(PolicySite::nodes(1));
  const auto answer = site.ask<PolicyAnswer>(mei, question);
  ASSERT_TRUE(answer);
  EXPECT_FALSE(answer.value().accepted) << "as a call would be answered now";
  EXPECT_EQ(answer.value().lines.front().rule, "kept-for-own-users");
  EXPECT_EQ(answer.value().lines.front().units_of_guests, 4u);
}

TEST(ATestOfPolicy, AsksADraftInsteadOfTheRulesInForce) {
  PolicySite site;
  TestPolicy question{.origin = wujiang, .request = PolicySite::nodes(1)};
  question.draft = std::make_shared<RulePolicy>(nobody);
  const auto answer = site.ask<PolicyAnswer>(mei, question);
  ASSERT_TRUE(answer);
  EXPECT_FALSE(answer.value().accepted);
  EXPECT_EQ(offered(site.call(PolicySite::nodes(1))), 1u);
}

TEST(ATestOfPolicy, SaysOfAnOwnUsersJobToWhichSitesItMayGo) {
  PolicySite site({.send = {{.name = "not-there", .allow = false, .sites = {"wujiang"}}}});
  const auto answer = site.ask<PolicyAnswer>(mei, TestPolicy{.origin = taihu, .request = PolicySite::nodes(1)});
  ASSERT_TRUE(answer);
  ASSERT_EQ(answer.value().lines.size(), 1u);
  EXPECT_EQ(answer.value().lines.front().place, "wujiang");
  EXPECT_FALSE(answer.value().lines.front().accepted);
  EXPECT_EQ(answer.value().lines.front().rule, "not-there");
}

}  // namespace
}  // namespace hansa::test
