// What passes between a client and a service, and where its body ends.
#include <gmock/gmock.h>

#include <random>

#include "src/gateway/apps/app_heads.hpp"

namespace hansa::gateway {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::string_view prefix = "/serve/ana/chat";

AppResponse answered(const std::string& lines, const char* status = "200 OK") {
  return response_of_service("HTTP/1.1 " + std::string(status) + "\r\n" + lines + "\r\n", "example.org", prefix)
      .value_or(AppResponse{});
}

TEST(ServiceHeads, AReplicaSeesNoKeyAndNoCookie) {
  const AppRequest request{"POST",
                           "/serve/ana/chat?x=1",
                           false,
                           {{"AUTHORIZATION", "Bearer k"}, {"X-Api-Key", "k"}, {"Cookie", "a=k"}, {"Accept", "*/*"}}};
  EXPECT_EQ(request.head_for_service(prefix),
            "POST /?x=1 HTTP/1.1\r\nAccept: */*\r\nX-Forwarded-Prefix: /serve/ana/chat\r\nConnection: close\r\n\r\n");
}

TEST(ServiceHeads, AResponseCannotActOnTheOriginOfThePage) {
  const auto response = answered(
      "Set-Cookie: a=evil\r\nService-Worker-Allowed: /evil\r\nX-Accel-Redirect: /evil\r\nClear-Site-Data: evil\r\n"
      "Content-Security-Policy: evil\r\nLocation: /v1/jobs\r\nX-Request-Id: 7\r\n");
  EXPECT_THAT(response.head, Not(HasSubstr("evil")));
  for (const auto* line : {"Content-Security-Policy: sandbox", "X-Content-Type-Options: nosniff", "X-Request-Id: 7",
                           "Location: /serve/ana/chat/v1/jobs", "X-Accel-Buffering: no"})
    EXPECT_THAT(response.head, HasSubstr(line));
}

TEST(ServiceHeads, ARedirectToTheRequestsHostStaysWithinTheService) {
  EXPECT_THAT(answered("Location: http://example.org/docs/\r\n").head, HasSubstr("Location: /serve/ana/chat/docs/\r"));
  EXPECT_THAT(answered("Location: https://example.org.cn/a\r\n").head, HasSubstr(": https://example.org.cn/a\r"));
}

TEST(ServiceHeads, TheHeadSaysHowItsBodyEnds) {
  EXPECT_FALSE(answered("").body.is_marked());
  EXPECT_TRUE(answered("", "204 No Content").body.is_reached());
  EXPECT_EQ(answered("Content-Length: 3\r\n").body.take("abcdef"), 3U);
  EXPECT_EQ(answered("Transfer-Encoding: chunked\r\n").body.take("0\r\n\r\nGET"), 5U);
}

TEST(BodyEnds, ChunksEndAtTheSameByteHoweverTheyArrive) {
  const std::string body = "5;a=b\r\n0\r\n\r\n\r\n1A\r\n" + std::string(26, '\n') + "\r\n0\r\nSum: 1\r\n\r\n";
  const auto bytes = body + "GET / HTTP/1.1\r\n\r\n";
  std::mt19937 random(78);
  for (int round = 0; round < 200; ++round) {
    auto end = BodyEnd::after_chunks();
    std::size_t taken = 0;
    for (std::size_t at = 0, size = 0; at < bytes.size(); at += size) {
      size = 1 + random() % 9;
      EXPECT_EQ(end.is_reached(), at >= body.size());
      taken += end.take(std::string_view(bytes).substr(at, size));
    }
    EXPECT_EQ(taken, body.size());
  }
}

}  // namespace
}  // namespace hansa::gateway
