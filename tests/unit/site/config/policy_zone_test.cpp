// The policy's hours in a named time zone.
#include <gmock/gmock.h>

#include <cstdlib>

#include "src/scheduling/policy/matching.hpp"
#include "src/scheduling/policy/prices.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

using namespace std::chrono_literals;
namespace chrono = std::chrono;

WallTime in_utc(chrono::year_month_day date, chrono::minutes time) {
  return {chrono::duration_cast<chrono::milliseconds>((chrono::sys_days(date) + time).time_since_epoch()).count()};
}

// The site's own offset is that of China, and must not count.
PolicyRules rules_in_zone(const std::string& zone, const std::string& text = "") {
  return parse_policy("time_zone = '" + zone + "'\n" + text, "policy.toml", 8 * 60).value();
}

// Berlin's clocks go from 02:00 to 03:00 on the first, and from 03:00 to 02:00 on the second, both at 01:00 UTC.
constexpr auto spring_day = 2027y / 3 / 28, autumn_day = 2027y / 10 / 31;

TEST(PolicyZone, HasEachOffsetFromItsFirstMinuteAlsoInFarYears) {
  const auto berlin = rules_in_zone("Europe/Berlin");
  EXPECT_EQ(offset_at(berlin, in_utc(spring_day, 59min)), 60);
  EXPECT_EQ(offset_at(berlin, in_utc(spring_day, 60min)), 120);
  EXPECT_EQ(offset_at(berlin, in_utc(autumn_day, 59min)), 120);
  EXPECT_EQ(offset_at(berlin, in_utc(autumn_day, 60min)), 60);
  EXPECT_EQ(offset_at(berlin, in_utc(2090y / 7 / 1, 0min)), 120);
  EXPECT_EQ(offset_at(rules_in_zone("Australia/Lord_Howe"), in_utc(2027y / 7 / 1, 0min)), 630);
  EXPECT_EQ(offset_at(rules_in_zone("America/St_Johns"), in_utc(2027y / 7 / 1, 0min)), -150);
  EXPECT_EQ(offset_at(rules_in_zone("UTC"), in_utc(spring_day, 0min)), 0);
  EXPECT_EQ(parse_policy("[guests]\ntime_zone = 'Europe/Berlin'", "policy.toml", 8 * 60).value(), berlin);
  EXPECT_EQ(make_policy(berlin), nullptr) << "a zone alone is no rule";
}

TEST(PolicyZone, MovesTheHoursOfGuestsAndBandwidthWithSummerTime) {
  const auto policy =
      make_policy(rules_in_zone("Europe/Berlin",
                                "[guests]\notherwise = 'decline'\n[[guests.rule]]\nname = 'night'\ndecide = 'accept'\n"
                                "hours = '20:00-06:00'\n[[bandwidth.rule]]\nhours = '20:00-06:00'\nmbit_s = 8\n"));
  const JobRequest request;
  const Pool pool{.name = "a100"};
  for (const auto& [date, is_night] : {std::pair(2027y / 7 / 1, true), std::pair(2027y / 1 / 1, false)}) {
    const auto at = in_utc(date, 18h + 30min);
    EXPECT_EQ(policy->on_guest({.origin = {"a"}, .region = "", .request = request, .pool = pool, .at = at}).accepted,
              is_night);
    EXPECT_EQ(policy->bandwidth_max({}, at) > 0, is_night);
  }
}

TEST(PolicyZone, AveragesPricesOverTheHoursThatANightReallyHas) {
  const auto mean_of_ten_hours = [](const std::string& hours_of_rule, WallTime start) {
    const auto rules = rules_in_zone("Europe/Berlin", "[[prices.rule]]\nprice = 0\nhours = '" + hours_of_rule + "'");
    return average_price(rules, {{"a100", {}}, "a", 10, start, 10h});
  };
  EXPECT_EQ(mean_of_ten_hours("22:00-06:00", in_utc(spring_day, -3h)), 3) << "a night of seven hours";
  EXPECT_EQ(mean_of_ten_hours("22:00-06:00", in_utc(autumn_day, -4h)), 1) << "a night of nine hours";
  EXPECT_EQ(mean_of_ten_hours("02:00-02:30", in_utc(spring_day, -3h)), 10) << "the clocks skip it";
  EXPECT_EQ(mean_of_ten_hours("02:00-02:30", in_utc(autumn_day, -4h)), 9) << "it comes twice";
}

TEST(PolicyZone, PutsTheEdgesOfPricesAtLocalTimes) {
  const auto rules = rules_in_zone("Europe/Berlin", "[[prices.rule]]\nprice = 0\nhours = '22:00-06:00'");
  EXPECT_THAT(edges_of_prices(rules, in_utc(spring_day, -4h), in_utc(spring_day, 5h)),
              ::testing::ElementsAre(in_utc(spring_day, -3h), in_utc(spring_day, -1h), in_utc(spring_day, 1h),
                                     in_utc(spring_day, 4h)));
}

std::string refusal_of_zone(const std::string& text) {
  const auto rules = parse_policy(text, "policy.toml");
  return rules ? "it is sound" : rules.error().text;
}

TEST(PolicyZone, ThatIsUnknownOrNamedTwiceIsRefusedWithItsLine) {
  for (const std::string name :
       {"Europe/Bonn", "europe/berlin", "Europe", "", "+01:00", "/etc/localtime", "leapseconds"})
    EXPECT_THAT(refusal_of_zone("\ntime_zone = '" + name + "'"), ::testing::HasSubstr(":2: there is no time zone"));
  EXPECT_THAT(refusal_of_zone("time_zone = 1"), ::testing::HasSubstr("in quotes"));
  for (const std::string second : {"utc_offset = '+01:00'", "time_zone = 'UTC'"})
    EXPECT_THAT(refusal_of_zone("time_zone = 'UTC'\n[guests]\n" + second), ::testing::HasSubstr("twice"));
}

TEST(PolicyZone, NeedsTzdataAndWorksOnceThatIsThere) {
  ::setenv("TZDIR", "/nonexistent", 1);
  EXPECT_THAT(refusal_of_zone("time_zone = 'Europe/Oslo'"), ::testing::HasSubstr("install the package tzdata"));
  EXPECT_EQ(refusal_of_zone("time_zone = 'UTC'"), "it is sound");
  ::unsetenv("TZDIR");
  EXPECT_EQ(refusal_of_zone("time_zone = 'Europe/Oslo'"), "it is sound");
}

}  // namespace
}  // namespace hansa
