#include "src/base/text/split.hpp"

#include <gmock/gmock.h>

namespace hansa {
namespace {

TEST(Text, TrimmingTakesWhiteSpaceOnlyFromTheEnds) {
  EXPECT_EQ(trimmed(" \ta b\r\n"), "a b");
  EXPECT_EQ(trimmed_at_end(" a b \r\n"), " a b");
  EXPECT_EQ(trimmed(" \r\n"), "");
  EXPECT_EQ(trimmed("\xc3\xa0"), "\xc3\xa0");  // the last byte is a space in Latin-1
}

TEST(Text, SplittingLeavesOutEmptyParts) {
  EXPECT_THAT(split(",a,,b c,", ','), testing::ElementsAre("a", "b c"));
  EXPECT_THAT(split_at_any("a:b;;c", ":;"), testing::ElementsAre("a", "b", "c"));
  EXPECT_THAT(split({}, ','), testing::IsEmpty());
}

TEST(Text, ATextWithoutAMarkIsOnePartEvenWhenItIsEmpty) {
  EXPECT_THAT(split_keeping_empty("/a//", "/"), testing::ElementsAre("", "a", "", ""));
  EXPECT_THAT(split_keeping_empty({}, "/"), testing::ElementsAre(""));
  EXPECT_THAT(trimmed_cells(" a | |b\r", '|'), testing::ElementsAre("a", "", "b"));
  EXPECT_THAT(trimmed_cells({}, '|'), testing::ElementsAre(""));
}

}  // namespace
}  // namespace hansa
