#include "src/api/job_options/wish_options.hpp"

#include <gtest/gtest.h>

namespace hansa::client {
namespace {

constexpr std::time_t november_14_at_22_13_20 = 1'700'000'000;

std::time_t deadline_in(std::string_view text) {
  const auto time = parse_deadline(text, november_14_at_22_13_20);
  return time ? *time - november_14_at_22_13_20 : -1;
}

TEST(Deadline, IsASpanOrAMomentWithOrWithoutItsZone) {
  for (const auto* text : {"8h", "+8h", "now+8h", "now+8hours", "7h60m", "2023-11-15T06:13:20Z",
                           "2023-11-15 14:13:20+08:00", "2023-11-15T00:43:20-05:30"})
    EXPECT_EQ(deadline_in(text), 8 * 3600) << text;
  EXPECT_GT(deadline_in("07:00"), 0);
  EXPECT_EQ(deadline_in("07:00") % 60, 40);
}

TEST(Deadline, IsNoBareNumberAndNoOtherWord) {
  for (const auto* text : {"", "90", "1224", "h", "-1h", "soon", "25:00", "2023-11-15T06:13+8", "8h 30m"})
    EXPECT_EQ(deadline_in(text), -1) << text;
}

TEST(Deadline, KeepsSlurmsMeaningOnlyInSlurmsOption) {
  SubmitForm form;
  ASSERT_TRUE(sbatch_deadline("now+1hour", form));
  EXPECT_TRUE(form.cancel_at_deadline);
  ASSERT_TRUE(set_deadline("1h", form));
  EXPECT_FALSE(form.cancel_at_deadline);
}

TEST(MaxCost, IsAnExactAmountFromZeroOn) {
  SubmitForm form;
  EXPECT_TRUE(set_max_cost("0", form));
  EXPECT_TRUE(set_max_cost("1200.5", form));
  EXPECT_EQ(form.max_cost, "1200.50");
  for (const auto* text : {"", "-1", "1,200", "1e3", "50 CNY", "nan"}) EXPECT_FALSE(set_max_cost(text, form)) << text;
}

TEST(Speeds, AddUpAndAreBounded) {
  SubmitForm form;
  EXPECT_TRUE(add_speeds("h800=2.5,v100:0.4", form));
  EXPECT_TRUE(add_speeds("h800=3", form));
  EXPECT_EQ(form.speeds, (std::map<std::string, double>{{"h800", 3}, {"v100", 0.4}}));
  for (const auto* text : {"", "h800", "=2", "h800=", "h800=0", "h800=101", "h800=nan"})
    EXPECT_FALSE(add_speeds(text, form)) << text;
}

}  // namespace
}  // namespace hansa::client
