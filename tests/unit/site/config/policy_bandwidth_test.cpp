#include <gmock/gmock.h>

#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

TEST(Bandwidth, TheFirstRuleThatHoldsInLocalTimeCapsAllOrOnePeer) {
  const auto* text = R"([bandwidth]
    mbit_s = 80
    rule = [{hours = "08:00-18:00", mbit_s = 8}, {sites = "tai*", days = "wed", mbit_s = 1.6}])";
  const auto policy = make_policy(parse_policy(text, "policy.toml", 8 * 60).value());
  const auto wednesday = [](std::int64_t hour) { return WallTime{1'806'422'400'000 + hour * 3'600'000}; };
  EXPECT_EQ(policy->bandwidth_max({}, wednesday(7)), 10'000'000u);
  EXPECT_EQ(policy->bandwidth_max({}, wednesday(8)), 1'000'000u);
  EXPECT_EQ(policy->bandwidth_max({"taihu"}, wednesday(8)), 200'000u);
  EXPECT_EQ(policy->bandwidth_max({"taihu"}, wednesday(24)), 0u);
  EXPECT_EQ(policy->bandwidth_max({"wujiang"}, wednesday(8)), 0u);
}

TEST(Bandwidth, ACapThatIsNoRateIsRefused) {
  for (const std::string line : {"mbit_s = 0", "mbit_s = nan", "mbit_s = '20M'", "rule = [{sites = 'a'}]"}) {
    const auto rules = parse_policy("[bandwidth]\n" + line, "policy.toml");
    ASSERT_FALSE(rules) << line;
    EXPECT_THAT(rules.error().text, ::testing::HasSubstr("mbit_s"));
  }
}

}  // namespace
}  // namespace hansa
