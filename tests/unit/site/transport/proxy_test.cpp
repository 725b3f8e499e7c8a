#include <gmock/gmock.h>

#include "src/base/os/proxy.hpp"
#include "src/site/config/advice.hpp"

namespace hansa {
namespace {

// The error, if there is one.
std::string told_to(ProxyHandshake& handshake, std::string_view bytes) {
  for (const char byte : bytes)
    if (const auto heard = handshake.hear(byte); !heard) return heard.error().text;
  return {};
}

TEST(Proxy, AnAddressIsReadAsPeopleWriteIt) {
  EXPECT_EQ(parse_proxy("Proxy.example:3128").value().endpoint, "tcp://proxy.example:3128");
  EXPECT_EQ(parse_proxy("socks5h://[2001:db8::1]/").value().endpoint, "tcp://[2001:db8::1]:1080");
  EXPECT_EQ(parse_proxy("http://ana:a:b@c%2F%@proxy").value().password, "a:b@c/%");
  for (const auto* bad :
       {"", "https://proxy", "socks4://proxy", "http://", "proxy:0", "proxy:65536", "a b", "[", "p/x"})
    EXPECT_FALSE(parse_proxy(bad)) << bad;
}

TEST(Proxy, ExemptHostsAreDialledDirectly) {
  const Proxies proxies{parse_proxy("proxy"), {".Corp.example", "10.0.0.0/8", "::1", "one.example:7700"}};
  for (const std::string host : {"corp.example", "a.corp.example", "10.1.2.3", "[::1]", "one.example"})
    EXPECT_EQ(proxies.to("tcp://" + host + ":7700"), nullptr) << host;
  for (const std::string host : {"mycorp.example", "192.0.2.1", "one.example"})
    EXPECT_NE(proxies.to("tcp://" + host + ":7701"), nullptr) << host;
}

TEST(Proxy, AnExemptionThatCanMatchNoHostIsNamed) {
  for (const auto* entry : {"10.*", "256.1.1.1", "192.168.", "10.0.0.1-10.0.0.9", "*.10.0.0.1", "a.*.example", "a;b"})
    EXPECT_EQ(futile_proxy_exemptions({entry}).size(), 1u) << entry;
  for (const auto* entry : {"*", "10.0.0.0/8", "10.1.2.3", "10.1.2.3:7000", "::1", "[fd00::1]:7000", "localhost",
                            "*.Corp.example", ".corp.example:7000", "163.com"})
    EXPECT_TRUE(futile_proxy_exemptions({entry}).empty()) << entry;
}

TEST(Proxy, AnAnswerOtherThanSuccessIsNamed) {
  const auto after = [](const std::string& answer) {
    ProxyHandshake handshake(parse_proxy("proxy").value(), "tcp://hub:7700");
    return told_to(handshake, answer);
  };
  EXPECT_EQ(after("HTTP/1.0 200 OK\r\nVia: x\r\n\r\n"), "");
  EXPECT_THAT(after("HTTP/1.1 403 Forbidden\r\n\r\n"), ::testing::HasSubstr("HTTP 403"));
  EXPECT_THAT(after("SSH-2.0"), ::testing::HasSubstr("another protocol"));
  EXPECT_THAT(after("HTTP/1.1 200 " + std::string(20'000, 'x')), ::testing::HasSubstr("another protocol"));
}

TEST(Proxy, AnEndpointAddsNoLineToTheRequest) {
  ProxyHandshake handshake(parse_proxy("proxy").value(), "tcp://hub\r\nmore:7700");
  EXPECT_EQ(handshake.take_output().find("more"), std::string::npos);
}

TEST(Proxy, ASocksProxyResolvesTheName) {
  ProxyHandshake handshake(parse_proxy("socks5://proxy").value(), "tcp://hub:258");
  told_to(handshake, std::string{5, 0});
  EXPECT_EQ(handshake.take_output(), (std::string{5, 1, 0, 3, 3, 'h', 'u', 'b', 1, 2}));
  told_to(handshake, std::string{5, 0, 0, 3, 1, 'p', 0});
  EXPECT_FALSE(handshake.is_done());
  told_to(handshake, "x");
  EXPECT_TRUE(handshake.is_done());
}

}  // namespace
}  // namespace hansa
