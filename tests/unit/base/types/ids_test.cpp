#include <gtest/gtest.h>

#include "hansa/types/ids.hpp"

namespace hansa {
namespace {

TEST(SiteName, IsLettersDigitsAndInnerDashes) {
  for (const auto* good : {"a", "wujiang", "site-2", "3com"}) EXPECT_TRUE(parse_site_name(good).ok()) << good;
  for (const auto* bad : {"", "-a", "a-", "Wujiang", "a_b", "a.b", "苏州"})
    EXPECT_FALSE(parse_site_name(bad).ok()) << bad;
  EXPECT_FALSE(parse_site_name(std::string(64, 'a')).ok());
}

TEST(JobName, IsReadBackAsItIsWritten) {
  const SiteName origin{"wu-jiang"};
  for (const auto& job : {JobId{.number = 1}, JobId{.number = 1042, .task = 7}, JobId{.number = 5, .task = 0}}) {
    const auto name = parse_job_name(format_job(origin, job));
    ASSERT_TRUE(name.ok());
    EXPECT_EQ(*name, (JobName{.site = origin, .number = job.number, .task = job.task}));
  }
}

TEST(JobName, WithoutSiteOrNumberIsRefusedWithAnExample) {
  for (const auto* bad : {"", "42", "wujiang", "wujiang-", "wujiang-0", "wujiang-1_", "wujiang-1_-2", "wujiang-1x"}) {
    const auto name = parse_job_name(bad);
    ASSERT_FALSE(name.ok()) << bad;
    EXPECT_NE(name.error().text.find("wujiang-1042"), std::string::npos);
  }
}

TEST(RunKey, IsReadBackFromItsFileName) {
  RunKey run{.job = {.number = 1042}, .epoch = {3}};
  run.job.store.bytes = {0xde, 0xad, 1, 2, 3};
  EXPECT_EQ(file_name(run), "dead0102030000000000000000000000-1042-3");
  EXPECT_EQ(parse_run_file_name(file_name(run)), run);
  run.job.task = 7;
  EXPECT_EQ(file_name(run), "dead0102030000000000000000000000-1042_7-3");
  EXPECT_EQ(parse_run_file_name(file_name(run)), run);
}

TEST(RunKey, IsNotReadFromOtherNames) {
  for (const auto* other : {"", ".aside", "dead-1-1", "dead0102030000000000000000000000-1",
                            "dead0102030000000000000000000000-1-1x", "dead0102030000000000000000000000-01-1",
                            "dead0102030000000000000000000000-1_-1-1", "DEAD0102030000000000000000000000-1-1"})
    EXPECT_FALSE(parse_run_file_name(other)) << other;
}

TEST(Key128, IsOrderedAsItsBytes) {
  StoreId low, high;
  for (std::size_t i = 0; i < low.bytes.size(); ++i) {
    low = high = StoreId{};
    low.bytes[i] = 1;
    high.bytes[i] = 200;
    if (i + 1 < low.bytes.size()) low.bytes[i + 1] = 255;
    EXPECT_LT(low, high) << i;
    EXPECT_GT(high, low) << i;
  }
  EXPECT_EQ(low <=> low, std::strong_ordering::equal);
}

}  // namespace
}  // namespace hansa
