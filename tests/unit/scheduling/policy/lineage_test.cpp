// A pool that Hansa has split off keeps the prices and rules of the pool that it came from.
#include <gmock/gmock.h>

#include "src/scheduling/policy/rule_policy.hpp"

namespace hansa {
namespace {

class DerivedPool : public testing::Test {
 protected:
  GuestRuling ruling(const PolicyRules& rules, const std::string& origin = "wujiang") const {
    return RulePolicy(rules).on_guest(
        {.origin = SiteName{origin}, .region = "", .request = request, .pool = pool, .units = 8, .at = {}});
  }
  double price(const std::map<std::string, double>& prices) const {
    return RulePolicy({.prices = prices}).price_of(pool);
  }

  Pool pool{.name = "a100-2", .nodes = 1, .per_node = {.accelerators = 8, .cores = 64}, .derived_from = {"a100"}};
  JobRequest request{.resources = {.per_node = {.accelerators = 8}, .time_limit = std::chrono::hours(5)}};
};

TEST_F(DerivedPool, HasThePriceOfItsParentUnlessItIsNamedItself) {
  EXPECT_EQ(price({{"a100", 9.5}}), 9.5);
  EXPECT_EQ(price({{"a100", 9.5}, {"a100-2", 0}}), 0);
  EXPECT_EQ(price({{"a100", 9.5}, {"a100-*", 7}}), 7);
  EXPECT_EQ(price({{"a100", 9.5}, {"a100*", 7}}), 7);
  EXPECT_EQ(RulePolicy({.own_prices = {{"a100", 3}}}).own_price(pool, {}, std::chrono::hours(1)), 3);
}

TEST_F(DerivedPool, IsNotMadeCheaperByAPatternForAllPools) {
  EXPECT_EQ(price({{"a100", 9.5}, {"*", 1}}), 9.5);
  EXPECT_EQ(price({{"a100", 9.5}, {"*", 12}}), 12);
}

TEST_F(DerivedPool, FollowsTheNearestPoolThatHasAPrice) {
  pool.name = "a100-3";
  pool.derived_from = {"a100-2", "a100"};
  EXPECT_EQ(price({{"a100", 2}, {"a100-2", 20}}), 20);
  EXPECT_EQ(price({{"a100", 2}}), 2);
}

TEST_F(DerivedPool, KeepsItsParentsRulesForGuestsSharesPricesAndLending) {
  EXPECT_EQ(ruling({.guests = {{.name = "closed", .accept = false, .pools = {"a100"}}}}).rule, "closed");
  EXPECT_EQ(ruling({.kept_by_pool = {{"a100", 1}}}).rule, "kept-for-own-users");
  EXPECT_TRUE(ruling({.kept_by_pool = {{"a100", 1}, {"a100-2", 0}}}).accepted);
  EXPECT_EQ(ruling({.price_rules = {{.pools = {"a100"}, .price = 6}}}).price_per_unit_hour, 6);
  const LendRule lend{.pools = {"a100"}, .terms = {.loan = {.by_time = true}, .price_factor = 0.4}};
  EXPECT_TRUE(RulePolicy({.lend = {lend}}).lending_in(pool, {.wished = true}));
}

TEST_F(DerivedPool, ARuleForItselfWinsOverAnEarlierOneThatItInherits) {
  const GuestRule closed{.name = "closed", .accept = false, .pools = {"a100"}};
  const PolicyRules rules{.guests = {closed, {.name = "own", .sites = {"wujiang"}, .pools = {"a100-2"}}}};
  EXPECT_EQ(ruling(rules).rule, "own");
  EXPECT_EQ(ruling(rules, "kunshan").rule, "closed");
  EXPECT_EQ(ruling({.guests = {closed, {.name = "both", .pools = {"a100*"}}}}).rule, "closed");
  EXPECT_EQ(
      ruling({.price_rules = {{.pools = {"a100"}, .price = 6}, {.pools = {"a100-2"}, .price = 4}}}).price_per_unit_hour,
      4);
}

TEST_F(DerivedPool, AnInheritedRuleDoesNotLiftTheBoundsOfItsOwn) {
  const GuestRule brief{.name = "brief", .pools = {"a100-2"}, .time_max = std::chrono::hours(1)};
  EXPECT_FALSE(ruling({.accept_otherwise = false, .guests = {{.name = "open", .pools = {"a100"}}, brief}}).accepted);
}

}  // namespace
}  // namespace hansa
