#include "src/clients/command/text/listed_period.hpp"

#include <gmock/gmock.h>

#include <cstdlib>
#include <ctime>

#include "hansa/types/time.hpp"

namespace hansa::client {
namespace {

struct ListedPeriods : testing::Test {
  void SetUp() override { live_in("CST-8"); }
  void TearDown() override { ::unsetenv("TZ"), ::tzset(); }

  static void live_in(const char* zone) { ::setenv("TZ", zone, 1), ::tzset(); }
  // On 2026-12-11 at 13:30 UTC, which is 21:30 in Suzhou.
  static Result<ListedPeriod> between(const std::string& since, const std::string& until) {
    return period_of({.given = {{"since", since}, {"until", until}}, .words = {}}, 1'796'995'800'000);
  }
  static std::string in_utc(const std::string& since, const std::string& until) {
    const auto period = between(since, until);
    if (!period) return period.error().text;
    return format_utc_seconds({period->from_ms}) + " " + format_utc_seconds({period->until_ms});
  }
};

TEST_F(ListedPeriods, IncludeTheirLastMonthOrDayInTheUsersTimeZone) {
  EXPECT_EQ(in_utc("2026-12", "2026-12"), "2026-11-30T16:00:00Z 2026-12-31T16:00:00Z");
  EXPECT_EQ(in_utc("2026/12/1", " 2026-12-31\r"), in_utc("2026-12", "2026-12"));
  EXPECT_EQ(in_utc("yesterday", "today"), "2026-12-09T16:00:00Z 2026-12-11T16:00:00Z");
}

TEST_F(ListedPeriods, FollowTheDayOnWhichTheClocksChange) {
  live_in("CET-1CEST,M3.5.0,M10.5.0/3");
  EXPECT_EQ(in_utc("2026-10-25", "2026-10-25"), "2026-10-24T22:00:00Z 2026-10-25T23:00:00Z");
}

TEST_F(ListedPeriods, TakeAgesAndTimesAsTablesAndJsonShowThem) {
  EXPECT_EQ(in_utc("2h", "now"), "2026-12-11T11:30:00Z 2026-12-11T13:30:00Z");
  EXPECT_EQ(in_utc("19:30", "2026-12-11 21:30:00"), in_utc("2h", "now"));
  EXPECT_EQ(between("2026-12-11T13:30:00.250Z", "2027-01")->from_ms, 1'796'995'800'250);
  EXPECT_EQ(between("30000d", "now")->from_ms, 0);
}

TEST_F(ListedPeriods, RefuseWhatIsNoTimeAndAnEndBeforeTheBeginning) {
  for (const auto* text : {"", "2026", "30", "2026-13", "2026-02-30", "2026-12-", "12-05", "-3d", "+2h", "25:00", "x"})
    EXPECT_THAT(in_utc(text, "now"), testing::HasSubstr("--since: '" + std::string(text) + "' is not a time"));
  EXPECT_THAT(in_utc("2026-12", "2026-11"), testing::HasSubstr("the period is empty"));
}

TEST_F(ListedPeriods, ThatFollowEachOtherShareNoRowAndLoseNone) {
  const auto november = *between("2026-11", "2026-11"), december = *between("2026-12", "2026-12");
  EXPECT_TRUE(november.holds("2026-11-30T15:59:59.999Z") && !december.holds("2026-11-30T15:59:59.999Z"));
  EXPECT_TRUE(december.holds("2026-11-30T16:00:00.000Z") && !november.holds("2026-11-30T16:00:00.000Z"));
  EXPECT_FALSE(december.overlaps("2026-10-31T16:00:00Z", "2026-11-30T16:00:00Z"));
  EXPECT_TRUE(december.overlaps("2026-01-01T00:00:00Z", "2027-06-01T00:00:00Z"));
  EXPECT_TRUE(november.touches_months("2026-01", "2026-11") && !december.touches_months("2026-01", "2026-11"));
  EXPECT_FALSE(november.touches_months("2026-12", "2027-12"));
}

}  // namespace
}  // namespace hansa::client
