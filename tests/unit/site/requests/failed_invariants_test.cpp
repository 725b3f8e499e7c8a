#include "src/site/requests/failed_invariants.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

constexpr std::int64_t hour_ms = 3'600'000;

struct FailedInvariantsTest : ::testing::Test {
  test::TemporaryFolder folder;
  std::string path = folder / "failed_invariants";
  FailedInvariants failed{path, "1.0"};

  void fail(std::int64_t hour, const std::string& rule, const std::string& job = "taihu-7") const {
    ASSERT_TRUE(failed.add(WallTime{hour * hour_ms}, job, rule));
  }
};

TEST_F(FailedInvariantsTest, OneFailureIsLeftToARestart) {
  EXPECT_FALSE(failed.problem());
  fail(1, "one is one");
  fail(2, "two is two");
  EXPECT_FALSE(failed.problem());
}

TEST_F(FailedInvariantsTest, TheSameAgainIsAProblemThatNamesTheRuleTheJobAndTheFile) {
  fail(1, "one is one");
  fail(2, "two is two");
  fail(3, "one is one");
  ASSERT_TRUE(failed.problem());
  for (const auto& part : {std::string("one is one"), std::string("taihu-7"), path}) {
    EXPECT_NE(failed.problem()->find(part), std::string::npos) << part;
  }
  std::ofstream(path, std::ios::trunc).close();
  EXPECT_FALSE(failed.problem()) << "the operator emptied the file";
}

TEST_F(FailedInvariantsTest, TheSameAfterMoreThanADayIsLeftToARestart) {
  fail(1, "one is one");
  fail(26, "one is one");
  EXPECT_FALSE(failed.problem());
}

TEST_F(FailedInvariantsTest, OfDifferentJobsTheThirdFailureIsAProblem) {
  fail(1, "one is one", "taihu-7");
  fail(2, "one is one", "taihu-8");
  EXPECT_FALSE(failed.problem()) << "each restart healed it";
  fail(3, "one is one", "taihu-9");
  EXPECT_TRUE(failed.problem());
}

TEST_F(FailedInvariantsTest, AnotherVersionStartsAsUsual) {
  fail(1, "one is one");
  fail(2, "one is one");
  EXPECT_FALSE(FailedInvariants(path, "1.1").problem());
}

TEST_F(FailedInvariantsTest, AFileThatAnEditorSavedIsReadAlike) {
  std::ofstream(path) << "\xEF\xBB\xBF"
                         "10 1.0 - one is one\r\n\r\nseen by me\r\n20 1.0 - one is one\n";
  ASSERT_TRUE(failed.problem());
  EXPECT_EQ(failed.problem()->find('\r'), std::string::npos);
}

TEST_F(FailedInvariantsTest, AFileThatCannotBeWrittenIsReported) {
  const FailedInvariants nowhere((folder / "missing" / "file").string(), "1.0");
  EXPECT_FALSE(nowhere.add(WallTime{1}, "", "one is one"));
}

}  // namespace
}  // namespace hansa
