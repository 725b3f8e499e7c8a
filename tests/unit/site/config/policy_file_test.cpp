// The policy file: what it may say, and the one sentence for whatever is wrong with it.
#include "src/site/config/policy_file.hpp"

#include <gmock/gmock.h>

#include "src/scheduling/policy/rule_policy.hpp"
#include "src/site/config/policy_advice.hpp"

namespace hansa {
namespace {

using testing::HasSubstr;
using namespace std::chrono_literals;

std::string why(const std::string& text) {
  const auto rules = parse_policy(text, "policy.toml");
  return rules ? "it is sound" : rules.error().text;
}

// The sample with every '#' taken away that stands before a key or a table.
std::string sample_in_force() {
  std::string text;
  std::string_view rest = sample_policy();
  while (!rest.empty()) {
    auto line = rest.substr(0, rest.find('\n') + 1);
    rest.remove_prefix(line.size());
    if (line.size() > 2 && line[0] == '#' && line[1] != ' ') line.remove_prefix(1);
    text += line;
  }
  return text;
}

TEST(PolicyFile, TheSampleAsItIsTakesInEverybody) {
  const auto rules = parse_policy(sample_policy(), "policy.toml");
  ASSERT_TRUE(rules.ok()) << rules.error().text;
  EXPECT_EQ(*rules, PolicyRules{.reach_users = {"*"}});
  EXPECT_TRUE(make_policy(*rules)->rules_only_reach());
  EXPECT_TRUE(make_policy(*rules)->may_reach({"taihu"}, "ana"));
}

TEST(PolicyFile, TheSampleShowsEveryKeyAsItIsRead) {
  const auto rules = parse_policy(sample_in_force(), "policy.toml");
  ASSERT_TRUE(rules.ok()) << rules.error().text << "\n" << sample_in_force();
  ASSERT_EQ(rules->guests.size(), 1u);
  const auto& rule = rules->guests[0];
  EXPECT_EQ(rule.name, "neighbours-at-night");
  EXPECT_EQ(rule.sites, (std::vector<std::string>{"wujiang", "tai*"}));
  EXPECT_EQ(rule.accelerators_max, 64u);
  EXPECT_EQ(rule.time_max, 12h);
  EXPECT_EQ(rule.hours, (std::vector<HoursOfDay>{{20 * 60, 6 * 60}}));
  EXPECT_EQ(rule.days.size(), 5u);
  EXPECT_EQ(rule.price_factor, 0.5);
  EXPECT_EQ(rules->time_zone.at(0).minutes, 60);
  EXPECT_EQ(rules->kept_by_pool.at("cpu"), 0.5);
  EXPECT_EQ(rules->prices.at("a100"), 6.8);
  ASSERT_EQ(rules->accounts.size(), 2u);
  EXPECT_EQ(rules->accounts[0].guest, "ana@wujiang") << "in the order of the file";
  EXPECT_EQ(rules->account_otherwise, "guests");
  ASSERT_EQ(rules->send.size(), 1u);
  EXPECT_FALSE(rules->send[0].allow);
  EXPECT_EQ(rules->users_otherwise.submissions_per_minute, 600u);
  EXPECT_EQ(rules->users.at(0).limits.accelerators, 8u);
}

TEST(PolicyFile, ADurationIsWrittenAsForAJobButNotAsABareNumber) {
  const std::string rule = "[[guests.rule]]\nname = 'short'\ndecide = 'accept'\ntime_max = ";
  for (const char* text : {"'1h30m'", "'1.5h'", "'90m'", "'5400s'", "'1:30:00'"})
    EXPECT_EQ(parse_policy(rule + text, "policy.toml").value().guests.at(0).time_max, 90min) << text;
  EXPECT_EQ(why(rule + "'4000000000d'"), "it is sound");
  for (const char* text : {"''", "'12'", "'12:00'", "'1-12'", "'0h'", "'1h30'", "'-1h'", "'infh'"})
    EXPECT_THAT(why(rule + text), HasSubstr("a duration")) << text;
}

TEST(PolicyFile, AMistakeIsNamedWithItsLineAndKey) {
  EXPECT_THAT(why("[guests]\nkept_for_own_user = 0.5\n"), HasSubstr("policy.toml:2: unknown key 'kept_for_own_user'"));
  EXPECT_THAT(why("[guests]\nkept_for_own_users = 1.5\n"), HasSubstr("must be a number from 0 to 1"));
  EXPECT_THAT(why("[guest]\n"), HasSubstr("unknown key 'guest'"));
  EXPECT_THAT(why("guests = 3\n"), HasSubstr("write [guests]"));
  EXPECT_THAT(why("[guests\n"), HasSubstr("policy.toml:1:"));
  EXPECT_THAT(why("[guests]\notherwise = 'perhaps'\n"), HasSubstr("\"accept\" or \"decline\""));
}

TEST(PolicyFile, AMistakeWithinARuleIsNamedToo) {
  const std::string rule = "[[guests.rule]]\nname = 'night'\ndecide = 'accept'\n";
  EXPECT_EQ(why(rule), "it is sound");
  EXPECT_THAT(why(rule + "hours = '25:00-06:00'\n"), HasSubstr("policy.toml:4: 'hours' in [[guests.rule]]"));
  EXPECT_THAT(why(rule + "hours = '06:00-06:00'\n"), HasSubstr("hours"));
  EXPECT_THAT(why(rule + "days = ['someday']\n"), HasSubstr("days"));
  EXPECT_THAT(why(rule + "days = ['xyz']\n"), HasSubstr("days"));
  EXPECT_THAT(why(rule + "time_max = 12\n"), HasSubstr("\"12h\""));
  EXPECT_THAT(why(rule + "sites = []\n"), HasSubstr("sites")) << "an empty list would mean everybody";
  EXPECT_THAT(why(rule + "accelerators_max = -1\n"), HasSubstr("accelerators_max"));
  EXPECT_THAT(why(rule + "price = 1\nprice_factor = 2\n"), HasSubstr("not both"));
  EXPECT_THAT(why(rule + rule), HasSubstr("rule 'night' is declared twice"));
  EXPECT_THAT(why("[[guests.rule]]\nname = 'x'\n"), HasSubstr("rule 'x' has no 'decide' key"));
  EXPECT_THAT(why("[[guests.rule]]\ndecide = 'accept'\n"), HasSubstr("has no name"));
  EXPECT_THAT(why("[[users.rule]]\njobs_max = 1\n"), HasSubstr("has no 'users' key"));
}

TEST(PolicyFile, TheFirstMatchGivesAGuestItsNetwork) {
  const auto rules =
      parse_policy("[network]\notherwise = 'outbound'\nana = 'host'\n'*@taihu' = 'none'\n", "policy.toml");
  ASSERT_TRUE(rules.ok());
  const auto policy = make_policy(*rules);
  EXPECT_EQ(policy->network_of({"taihu"}, "ana"), GuestNetwork::host);
  EXPECT_EQ(policy->network_of({"taihu"}, "bo"), GuestNetwork::none);
  EXPECT_EQ(policy->network_of({"wujiang"}, "bo"), GuestNetwork::outbound);
  EXPECT_THAT(why("[network]\nana = false\n"), HasSubstr("'ana' in [network] must be \"internet\""));
}

TEST(PolicyFile, OnlyAddressesAndWholeRangesCanBeAllowed) {
  for (const std::string bad :
       {"'10.0.0.1'", "[1]", "['mirror']", "['10.1.2.3/8']", "['10.0.0.0/33']", "['10.0.0.0/']", "['::1']"})
    EXPECT_THAT(why("[network]\nallow = " + bad), HasSubstr("IPv4 addresses or ranges")) << bad;
  const auto rules = parse_policy("[network]\nallow = ['10.1.2.3', '0.0.0.0/0']", "policy.toml");
  ASSERT_TRUE(rules.ok());
  EXPECT_EQ(make_policy(*rules)->rights_of({"taihu"}, "ana").reachable.size(), 2u);
  EXPECT_FALSE(make_policy(*rules)->network_of({"taihu"}, "ana"));
}

TEST(PolicyFile, ARefusedRangeIsNamedWithItsLineAndWhatItMayMean) {
  const auto said = why("[network]\nallow = ['10.1.2.3',\n'10.8.0.1/16']");
  for (const auto* part : {":3:", "'10.8.0.1/16'", "10.8.0.1 for one machine, or 10.8.0.0/16"})
    EXPECT_THAT(said, HasSubstr(part));
  EXPECT_THAT(why("[network]\nallow = ['10.0.0.0/33']"), HasSubstr("'10.0.0.0/33' is neither"));
}

TEST(PolicyFile, ARangeInsideAGuestsOwnNetworkLoadsWithAWarning) {
  const auto rules = parse_policy(
      "[network]\nallow = ['127.0.0.1', '10.0.2.0/24', '10.0.2.9', '10.0.2.0/23', '10.0.3.0/24', '0.0.0.0/0']", "p");
  ASSERT_TRUE(rules.ok());
  std::string named;
  for (const auto& warning : futile_ranges_in(*rules)) named += std::string(warning.text("entry")) + " ";
  EXPECT_EQ(named, "127.0.0.1 10.0.2.0/24 10.0.2.9 ");
}

TEST(PolicyFile, AllButOrganisationsMayUseTheClusterUnlessItSaysOtherwise) {
  const auto may = [](const char* text, const std::string& user) {
    return make_policy(*parse_policy(text, "policy.toml"))->rights_of({"taihu"}, user).may_use_cluster;
  };
  const auto member = platform_user("0123abcd", "0123456789abcdef");
  EXPECT_TRUE(may("network.otherwise = 'internet'", "ana"));
  EXPECT_FALSE(may("network.otherwise = 'internet'", member));
  EXPECT_FALSE(may("network.otherwise = 'none'", "ana"));
  EXPECT_FALSE(may("sandbox.cluster = []", "ana"));
  EXPECT_TRUE(may("sandbox.cluster = ['org:*']", member));
}

TEST(PolicyFile, OrganisationsShareAnAccountOutsideTheSandboxUnlessEachThatMayLeaveItHasItsOwn) {
  const auto share = [](const std::string& guests, const std::string& accounts = "") {
    const auto text = "sandbox.cluster = ['" + guests + "']\n[accounts]\n" + accounts;
    return make_policy(*parse_policy(text, "policy.toml"))->lets_organisations_share_account();
  };
  for (const char* guests : {"*", "*@hub", "o*", "org:*", "org:0123abcd:*"}) EXPECT_TRUE(share(guests)) << guests;
  for (const char* guests : {"ana@hub", "student-*", "or"}) EXPECT_FALSE(share(guests)) << guests;
  EXPECT_TRUE(share("org:*", "'org:*' = 'firms'"));
  EXPECT_FALSE(share("org:0123abcd:*@hub", "'org:0123abcd:*' = 'acme'"));
  EXPECT_TRUE(share("org:0123abcd:*", "'org:0123abcd:*' = 'acme'\n'org:4567abcd:*' = 'acme'"));
}

TEST(PolicyFile, NobodyIsMappedToRoot) {
  EXPECT_THAT(why("[accounts]\n'*' = 'root'\n"), HasSubstr("other than root"));
  const auto rules = parse_policy("[accounts]\notherwise = 'no-such-user-here'\n", "policy.toml");
  ASSERT_TRUE(rules.ok());
  EXPECT_THAT(check_policy_accounts(*rules, 0).error().text,
              HasSubstr("'no-such-user-here', which is no user of this machine"));
  EXPECT_THAT(check_policy_accounts({.account_otherwise = "nobody"}, 1).error().text, HasSubstr("start it as root"));
  EXPECT_TRUE(check_policy_accounts({.account_otherwise = "nobody"}, 0).ok());
}

TEST(PolicyFile, PoolsThatAreNotThereAreNamed) {
  const std::set<std::string> pools{"a100", "cpu"};
  EXPECT_TRUE(unknown_pools_in({.guests = {{.name = "r", .pools = {"a*"}}}}, pools).empty());
  const auto wrong = unknown_pools_in({.guests = {{.name = "r", .pools = {"h800"}}}}, pools);
  ASSERT_EQ(wrong.size(), 1U);
  EXPECT_THAT(to_text(wrong.front()), HasSubstr("rule 'r' names the unknown pool 'h800'; this site has a100, cpu"));
  EXPECT_FALSE(unknown_pools_in({.prices = {{"h800", 1}}}, pools).empty());
}

TEST(PolicyFile, OptingIntoCentresIsAPolicyThatJudgesNoGuest) {
  const auto policy = make_policy(*parse_policy("through_centres = true", "policy.toml"));
  ASSERT_NE(policy, nullptr);
  EXPECT_TRUE(policy->opts_into_centres());
  EXPECT_TRUE(policy->rules_only_reach());
  EXPECT_THAT(why("through_centres = 1"), testing::HasSubstr("through_centres must be true or false"));
  EXPECT_THAT(why("[send]\nthrough_centres = true"), testing::HasSubstr("above"));
}

TEST(PolicyFile, ThePublishedSystemMayNameRegions) {
  const auto rules = parse_policy("[system]\nregions = [\"cn/west\"]", "policy.toml");
  EXPECT_THAT(rules->system.regions, testing::ElementsAre("cn/west"));
}

}  // namespace
}  // namespace hansa
