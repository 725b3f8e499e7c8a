#include "src/api/job_options/begin_time.hpp"

#include <gtest/gtest.h>

#include <string>

namespace hansa::client {
namespace {

// Of a moment in the user's time zone.
std::time_t at(int year, int month, int day, int hour, int minute = 0, int second = 0) {
  std::tm fields{};
  fields.tm_year = year - 1'900;
  fields.tm_mon = month - 1;
  fields.tm_mday = day;
  fields.tm_hour = hour;
  fields.tm_min = minute;
  fields.tm_sec = second;
  fields.tm_isdst = -1;
  return std::mktime(&fields);
}

TEST(BeginTime, IsReadInAllFormsOfSbatch) {
  const auto now = at(2026, 3, 10, 14, 30);
  const std::pair<const char*, std::time_t> cases[] = {
      {"now", now},
      {"now+90", now + 90},
      {"now+5minutes", now + 300},
      {"now + 1 hour", now + 3'600},
      {"now+1week", now + 604'800},
      {"16:00", at(2026, 3, 10, 16)},
      {"4:05pm", at(2026, 3, 10, 16, 5)},
      {"9:00", at(2026, 3, 11, 9)},
      {"12:30 am", at(2026, 3, 11, 0, 30)},
      {"noon", at(2026, 3, 11, 12)},
      {"teatime", at(2026, 3, 10, 16)},
      {"tomorrow", at(2026, 3, 11, 0)},
      {"16:00 tomorrow", at(2026, 3, 11, 16)},
      {"2026-12-24", at(2026, 12, 24, 0)},
      {"2026-12-24T18:00:30", at(2026, 12, 24, 18, 0, 30)},
      {"12/24", at(2026, 12, 24, 0)},
      {"0102", at(2027, 1, 2, 0)},
      {"01/02/28-06:00", at(2028, 1, 2, 6)},
      {"uts1800000000", 1'800'000'000},
  };
  for (const auto& [text, time] : cases) {
    const auto read = parse_begin_time(text, now);
    ASSERT_TRUE(read.ok()) << text;
    EXPECT_EQ(*read, time) << text;
  }
}

TEST(BeginTime, WhatIsNoMomentIsRefused) {
  for (const auto* text :
       {"", "soon", "now+", "now+5apples", "25:00", "13:00pm", "12:60", "13/45", "99 16:00", "2026-13-01"})
    EXPECT_FALSE(parse_begin_time(text, at(2026, 3, 10, 14)).ok()) << text;
}

}  // namespace
}  // namespace hansa::client
