// Prices and credit limits, from the policy's text to what a bid asks.
#include <gmock/gmock.h>

#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

constexpr std::int64_t march_31_in_china_ms = 1'806'422'400'000;  // of 2027, a Wednesday

std::shared_ptr<const Policy> policy_in_china(const std::string& text) {
  return make_policy(parse_policy(text, "policy.toml", 8 * 60).value());
}

// For a run that starts so many hours after that day's beginning. The list price is 10.
double price_for(const std::string& text, int start, int length, const std::string& origin = "wujiang") {
  JobRequest request;
  request.resources.time_limit = std::chrono::hours(length);
  const Pool pool{.name = "a100", .price_per_unit_hour = 10};
  return policy_in_china(text)
      ->on_guest({.origin = SiteName{origin},
                  .region = "",
                  .request = request,
                  .pool = pool,
                  .at = {march_31_in_china_ms},
                  .starts_in = std::chrono::hours(start)})
      .price_per_unit_hour;
}

TEST(Prices, PricesByHourAreAveragedFromTheExpectedStartToTheLimit) {
  const std::string night = "[[prices.rule]]\nhours = '22:00-06:00'\nprice = 4\n";
  EXPECT_EQ(price_for(night, 12, 2), 10);
  EXPECT_EQ(price_for(night, 22, 8), 4);
  EXPECT_EQ(price_for(night, 21, 2), 7);
  EXPECT_EQ(price_for(night, 5, 24 * 100'000), 8);
  EXPECT_EQ(price_for(night + "days = 'wed'", 0, 48), 9);
  EXPECT_EQ(price_for(night + "[[guests.rule]]\nname = 'half'\ndecide = 'accept'\nprice_factor = 0.5", 22, 1), 2);
}

TEST(Prices, APriceForOneOriginHoldsToTheEndOfItsLastDay) {
  for (const std::string day : {"2027-03-31", "'2027-03-31'"}) {
    const auto rule = "[[prices.rule]]\nsites = 'wu*'\nprice_factor = 0.5\nuntil = " + day;
    EXPECT_EQ(price_for(rule, 23, 1), 5);
    EXPECT_EQ(price_for(rule, 24, 1), 10);
    EXPECT_EQ(price_for(rule, 23, 1, "taihu"), 10);
    EXPECT_EQ(price_for(rule + "\npools = 'cpu'", 23, 1), 10);
  }
}

TEST(Prices, OwnUsersPayTheirOwnPriceOrElseTheListPrice) {
  const auto policy =
      policy_in_china("[prices]\ncpu = 2\n[prices.own]\na100 = 3\n[[prices.rule]]\nsites = '*'\nprice = 9");
  EXPECT_EQ(policy->own_price({.name = "a100"}, {march_31_in_china_ms}, std::chrono::hours(1)), 3);
  EXPECT_EQ(policy->own_price({.name = "cpu"}, {march_31_in_china_ms}, std::chrono::hours(1)), 2);
}

TEST(Prices, APoolMayStillBeCalledOwnOrRule) {
  EXPECT_EQ(policy_in_china("[prices]\nown = 1\nrule = 2")->price_of({.name = "rule"}), 2);
}

TEST(Prices, TheFirstCreditLimitThatMatchesCounts) {
  const auto policy = policy_in_china("[credit]\notherwise = 0\nwujiang = 0.07\n'wu*' = 5");
  EXPECT_EQ(policy->credit_limit({"wujiang"}), 70'000);
  EXPECT_EQ(policy->credit_limit({"wuxi"}), 5'000'000);
  EXPECT_EQ(policy->credit_limit({"taihu"}), 0);
}

TEST(Weights, TheFirstMatchOfItsKindCountsAndTheUsualWeightIsOne) {
  const auto policy = policy_in_china("[weights.users]\notherwise = 2\nana = 3\n'a*' = 0.5\n[weights.sites]\nwuxi = 4");
  EXPECT_EQ(policy->weight_of(ShareKind::user, "ana"), 3);
  EXPECT_EQ(policy->weight_of(ShareKind::user, "al"), 0.5);
  EXPECT_EQ(policy->weight_of(ShareKind::user, "wuxi"), 2);
  EXPECT_EQ(policy->weight_of(ShareKind::site, "wuxi"), 4);
  EXPECT_EQ(policy->weight_of(ShareKind::budget, "ana"), 1);
}

TEST(Weights, AMistakeIsNamed) {
  for (const auto& [text, words] :
       std::map<std::string, std::string>{{"[weights]\nana = 2", "under [weights.sites]"},
                                          {"[weights.users]\nana = 0", ":2: 'ana' in [weights.users] must be"},
                                          {"[weights.sites]\nwuxi = nan", "from 0.001"},
                                          {"[weights.budgets]\nlab = '2'", "must be a number"},
                                          {"[weights.users]\nli.wei = 2", "in quotes"}}) {
    EXPECT_THAT(parse_policy(text, "policy.toml").error().text, testing::HasSubstr(words));
  }
}

TEST(Prices, AMistakeIsNamed) {
  for (const auto& [text, words] : std::map<std::string, std::string>{
           {"[[prices.rule]]\nsites = 'a'", "either price or price_factor"},
           {"[[prices.rule]]\nprice = 1\nuntil = '2027-02-30'", ":3: 'until'"},
           {"[[prices.rule]]\nprice = 1\nfrom = 2027-02-02\nuntil = 2027-02-01", "ends before it begins"},
           {"[prices.rule]\nprice = 1", "write [[prices.rule]]"},
           {"[prices.own]\ncpu = -1", "'cpu' in [prices.own]"},
           {"[credit]\ntaihu = nan", "'taihu' in [credit]"}}) {
    EXPECT_THAT(parse_policy(text, "policy.toml").error().text, testing::HasSubstr(words));
  }
}

}  // namespace
}  // namespace hansa
