#include "src/site/history/period.hpp"

#include <gmock/gmock.h>

#include "hansa/types/rng.hpp"

namespace hansa::history {
namespace {

Result<Period> asked_in_china(std::string_view since, std::string_view until = "") {
  return read_period(since, until, {1'798'761'600'000}, 480);  // on 2027-01-01 at 08:00 there
}

TEST(Period, AMonthRunsFromLocalMidnightToLocalMidnight) {
  const auto december = *asked_in_china("2026-12", "2026-12");
  EXPECT_EQ(format_utc_seconds({december.from_s * 1'000}), "2026-11-30T16:00:00Z");
  EXPECT_EQ(format_utc_seconds({december.until_s * 1'000}), "2026-12-31T16:00:00Z");
  EXPECT_EQ(asked_in_china("2026/12/1", "2026-12-31")->until_s, december.until_s);
  EXPECT_EQ(asked_in_china("2027-01", "2027-01")->from_s, december.until_s);
}

TEST(Period, AMomentInUtcIsTheSameAtEverySite) {
  const auto hour = *asked_in_china("2026-12-31T10:00:00Z", "2026-12-31T11:00:00Z");
  EXPECT_EQ(format_utc_seconds({hour.from_s * 1'000}), "2026-12-31T10:00:00Z");
  EXPECT_EQ(hour.until_s - hour.from_s, hour_s);
  EXPECT_FALSE(asked_in_china("2026-12-30T25:00:00Z"));
}

TEST(Period, LongerAndOlderPeriodsHaveLongerSteps) {
  EXPECT_EQ(asked_in_china("12h")->step_s, 300);
  EXPECT_EQ(asked_in_china("")->step_s, hour_s);
  EXPECT_EQ(asked_in_china("90d")->step_s, day_s);
  EXPECT_EQ(asked_in_china("2026-03-05", "2026-03-05")->step_s, day_s);
}

std::string before(std::string_view since, std::string_view until = "") {
  const auto period = period_before(*asked_in_china(since, until), {1'798'761'600'000});
  return format_utc_seconds({period.from_s * 1'000}) + " " + format_utc_seconds({period.until_s * 1'000});
}

TEST(Period, MonthsAreComparedWithMonthsAndAnyOtherPeriodWithItsLength) {
  EXPECT_EQ(before("2026-03", "2026-03"), "2026-01-31T16:00:00Z 2026-02-28T16:00:00Z");
  EXPECT_EQ(before("2026-01", "2026-03"), "2025-09-30T16:00:00Z 2025-12-31T16:00:00Z");
  EXPECT_EQ(before("2026-12-01", "2026-12-07"), "2026-11-23T16:00:00Z 2026-11-30T16:00:00Z");
  EXPECT_EQ(before("12h"), "2026-12-31T00:00:00Z 2026-12-31T12:00:00Z");
}

TEST(Period, TheRunningMonthIsComparedWithTheSameDaysOfTheLastOne) {
  EXPECT_EQ(before("2027-01", "2027-01"), "2026-11-30T16:00:00Z 2026-12-01T00:00:00Z");
  for (std::int64_t minutes = 0; minutes < 24L * 60; minutes += 10) {
    const WallTime now{1'798'761'600'000 + minutes * 60'000};
    EXPECT_EQ(format_utc_seconds({period_before(*read_period("2027-01", "", now, 0), now).from_s * 1'000}),
              "2026-12-01T00:00:00Z");
  }
  const WallTime end_of_march{1'806'451'200'000};  // 2027-03-31 at 00:00 in UTC
  const auto february = period_before(*read_period("2027-03", "", end_of_march, 0), end_of_march);
  EXPECT_EQ(format_utc_seconds({february.from_s * 1'000}), "2027-02-01T00:00:00Z");
  EXPECT_EQ(format_utc_seconds({february.until_s * 1'000}), "2027-03-01T00:00:00Z");
}

TEST(Period, ThePeriodBeforeHasStepsThatAreStillKeptAndNeverOverlaps) {
  const auto period = *asked_in_china("2026-12-30T10:20:00Z");
  const auto previous = period_before(period, {1'798'761'600'000});
  EXPECT_EQ(period.step_s, 300);
  EXPECT_EQ(previous.step_s, hour_s);
  EXPECT_EQ(before("2026-12-30T10:20:00Z"), "2026-12-28T20:00:00Z 2026-12-30T10:00:00Z");
}

TEST(Period, WhatIsNoTimeIsRefusedWithExamples) {
  for (const auto* text : {"2026", "30", "2026-13", "2026-02-30", "2026-12-", "12-05", "yesterday", "-3d"}) {
    const auto period = asked_in_china(text);
    ASSERT_FALSE(period) << text;
    EXPECT_THAT(period.error().text, testing::HasSubstr("such as 2026-12"));
  }
  EXPECT_FALSE(asked_in_china("2027-02"));
  EXPECT_FALSE(asked_in_china("2026-12", "2026-11"));
}

TEST(Period, AnyTextGivesARefusalOrAPeriodThatIsNotEmpty) {
  const std::vector<std::string> pieces{"2026", "1970", "-", "/", "1", "12", "99999999999", "d", "h", ".", "0", "\xff"};
  Rng rng(7);
  const auto text = [&] {
    std::string made;
    for (auto count = rng.next() % 6; count > 0; --count) made += pieces[rng.next() % pieces.size()];
    return made;
  };
  for (int i = 0; i < 20'000; ++i) {
    const auto since = text(), until = text();
    const auto period = asked_in_china(since, until);
    ASSERT_TRUE(!period || period->from_s < period->until_s) << since << " " << until;
  }
}

}  // namespace
}  // namespace hansa::history
