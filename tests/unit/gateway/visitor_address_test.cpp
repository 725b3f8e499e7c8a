#include "src/gateway/http/visitor_address.hpp"

#include <gtest/gtest.h>

namespace hansa::gateway {
namespace {

std::string visitor(std::string_view peer, std::string_view forwarded) {
  return visitor_address(peer, forwarded, {*parse_ip_range("10.1.0.0/16"), *parse_ip_range("2001:db8:f::1")});
}

TEST(VisitorAddress, BehindTrustedProxiesItIsTheLastEntryThatIsNoProxy) {
  for (const auto* forwarded : {"192.0.2.7", "6.6.6.6, 192.0.2.7", ",192.0.2.7:4711,10.1.9.9 ", "::ffff:192.0.2.7"}) {
    for (const auto* proxy : {"10.1.2.3", "::ffff:10.1.2.3", "2001:db8:f::1", "127.0.0.1", "::1"})
      EXPECT_EQ(visitor(proxy, forwarded), network_of("192.0.2.7")) << proxy << " " << forwarded;
  }
}

TEST(VisitorAddress, AnyOtherPeerAndAnEntryThatIsNoAddressAreNotBelieved) {
  EXPECT_EQ(visitor("10.2.0.1", "192.0.2.7"), network_of("10.2.0.1"));
  EXPECT_EQ(visitor("2001:db8:f::2", "192.0.2.7"), network_of("2001:db8:f::2"));
  for (const auto* forwarded : {"", " , ", "192.0.2.7, unknown", "[", "1.2.3"})
    EXPECT_EQ(visitor("10.1.2.3", forwarded), network_of("10.1.2.3")) << forwarded;
}

TEST(VisitorAddress, AllAddressesOfOneIpv6NetworkCountAsOne) {
  EXPECT_EQ(visitor("10.1.2.3", "[2001:DB8::1]:443"), visitor("10.1.2.3", "2001:db8::2"));
  EXPECT_NE(network_of("2001:db8::1"), network_of("2001:db8:0:1::1"));
  EXPECT_NE(network_of("192.0.2.7"), network_of("192.0.2.8"));
}

TEST(IpRange, OneThatCouldMeanTwoThingsIsRefused) {
  for (const auto* text : {"10.1.2.3/8", "10.0.0.0/33", "::/129", "proxy.example.org", "10.0.0.0/", "", "10.0.0.1:80"})
    EXPECT_FALSE(parse_ip_range(text)) << text;
}

}  // namespace
}  // namespace hansa::gateway
