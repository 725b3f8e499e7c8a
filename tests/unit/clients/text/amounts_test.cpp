#include "src/clients/command/text/amounts.hpp"

#include <gtest/gtest.h>

namespace hansa::client {
namespace {

TEST(Shown, TimesLookAsInSqueue) {
  EXPECT_EQ(format_elapsed(0), "0:00");
  EXPECT_EQ(format_elapsed(61.9), "1:01");
  EXPECT_EQ(format_elapsed(3'661), "1:01:01");
  EXPECT_EQ(format_elapsed(93'784), "1-02:03:04");
  EXPECT_EQ(format_elapsed(-5), "0:00");
  EXPECT_EQ(format_span(0.012), "12ms");
  EXPECT_EQ(format_span(3), "3.0s");
  EXPECT_EQ(format_span(9'000), "2.5h");
  EXPECT_EQ(format_bytes(1'536), "1.5 KiB");
}

}  // namespace
}  // namespace hansa::client
