#include "src/base/os/ip_range.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

TEST(IpRange, ARangeOfIpv4IsTheSameFromItsTextAndFromItsNumber) {
  const auto range = ipv4_range(0xac100000, 12);
  EXPECT_EQ(parse_ipv4_range("172.16.0.0/12"), range);
  EXPECT_EQ(range.first_ipv4(), 0xac100000);
  EXPECT_EQ(range.ipv4_bits(), 12);
  EXPECT_TRUE(range.has(ipv4_range(0xac1fffff).first));
  EXPECT_FALSE(range.has(ipv4_range(0xac200000).first));
}

TEST(IpRange, WhereOnlyIpv4IsMeantNoOtherTextPasses) {
  for (const auto* text : {"::1", "::ffff:10.0.0.1", "10.1.2.3/8", "10.0.0.0/33", "10.0.0", "010.0.0.1", "db", ""})
    EXPECT_EQ(parse_ipv4_range(text), std::nullopt) << text;
}

}  // namespace
}  // namespace hansa
