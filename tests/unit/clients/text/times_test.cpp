#include "src/clients/command/text/times.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace hansa::client {
namespace {

constexpr std::int64_t now_s = 1'796'995'800;  // 2026-12-11 13:30:00 UTC, 21:30 in Suzhou

struct Moments : testing::Test {
  void SetUp() override { ::setenv("TZ", "CST-8", 1); }
  void TearDown() override { ::unsetenv("TZ"); }

  static std::int64_t after_now(const char* text) {
    const auto moment = parse_moment(text, now_s);
    EXPECT_TRUE(moment) << text << ": " << (moment ? "" : moment.error().text);
    return moment ? *moment - now_s : 0;
  }
};

TEST_F(Moments, OfADateAreInTheUsersTimeZoneUnlessTheyNameOne) {
  constexpr std::int64_t hour = 3600;
  for (const auto* text :
       {"2026-12-11 23:30", "2026-12-11T23:30", "2026-12-11t23:30:00", " 2026-12-11 23:30 ", "2026-12-11 15:30Z",
        "2026-12-11T15:30:00 UTC", "2026-12-11 16:30+01:00", "2026-12-11 16:30 +0100", "2026-12-11 10:30-05"}) {
    EXPECT_EQ(after_now(text), 2 * hour) << text;
  }
}

TEST_F(Moments, OfTheDayAreTheNextOnes) {
  EXPECT_EQ(after_now("22:00"), 30 * 60);
  EXPECT_EQ(after_now("21:30"), 24 * 3600);
  EXPECT_EQ(after_now("3:00"), 5 * 3600 + 30 * 60);
}

TEST_F(Moments, MayCountFromNow) {
  EXPECT_EQ(after_now("+2h"), 7200);
  EXPECT_EQ(after_now("+90"), 5400) << "minutes, as everywhere";
}

TEST_F(Moments, ThatAreNoneAreRefused) {
  for (const auto* text : {"", "tonight", "2026-12-11", "2026-13-01 00:00", "2026-02-30 00:00", "25:00", "03:00:00:00",
                           "2026-12-11 24:10", "2026-12-11 10:00 CET", "2026-12-11 10:00+99:00", "+soon"}) {
    EXPECT_FALSE(parse_moment(text, now_s)) << text;
  }
}

TEST_F(Moments, AreShownWithTheirZone) {
  EXPECT_EQ(show_moment(static_cast<double>(now_s)), "2026-12-11 21:30 +0800");
}

}  // namespace
}  // namespace hansa::client
