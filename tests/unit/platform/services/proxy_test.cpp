// What passes between a client and a service, and where its body ends.
#include <gmock/gmock.h>

#include <random>

#include "src/gateway/serving/service_heads.hpp"

namespace hansa::gateway {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* prefix = "/serve/ana/chat";

AppResponse answered(const std::string& lines, const char* status = "200 OK") {
  return response_of_service("HTTP/1.1 " + std::string(status) + "\r\n" + lines + "\r\n",
                             {.fields = {{"Host", "example.org"}}}, {prefix})
      .value_or(AppResponse{});
}

TEST(ServiceHeads, AReplicaSeesNoKeyAndNoCookie) {
  const AppRequest request{"POST",
                           "/serve/ana/chat?x=1",
                           false,
                           {{"AUTHORIZATION", "Bearer k"}, {"X-Api-Key", "k"}, {"Cookie", "a=k"}, {"Accept", "*/*"}}};
  EXPECT_EQ(head_for_service(request, {prefix}),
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

TEST(ServiceHeads, SubprotocolsPassWithoutTheKeysAmongThem) {
  const AppRequest request{
      "GET",
      prefix,
      false,
      {{"Sec-WebSocket-Protocol", "realtime,openai-insecure-api-key.s3cret, token-s3cret, bearer.6869, v2"}}};
  EXPECT_EQ(service_key_in(request), "s3cret");
  EXPECT_THAT(head_for_service(request, {prefix, "s3cret"}), HasSubstr("\nSec-WebSocket-Protocol: realtime, v2\r"));
}

TEST(ServiceHeads, AWebSocketWithItsKeyInASubprotocolIsThatOfAPageIfItsOriginIsForeign) {
  const auto is_of_page = [](const std::string& origin) {
    return is_websocket_of_page(
        {"GET",
         prefix,
         false,
         {{"Host", "hub.example"}, {"Origin", origin}, {"Sec-WebSocket-Protocol", "openai-insecure-api-key.k"}}});
  };
  EXPECT_TRUE(is_of_page("https://shop.example"));
  EXPECT_FALSE(is_of_page("https://hub.example") || is_of_page(""));
}

TEST(ServiceHeads, LinksStayWithinTheServiceAndMakeABrowserFetchNothing) {
  EXPECT_THAT(answered("Link: </items?page=2>; rel=next, <http://example.org/preload>; rel=\"last\"\r\n").head,
              HasSubstr("Link: </serve/ana/chat/items?page=2>; rel=next, </serve/ana/chat/preload>; rel=\"last\"\r"));
  EXPECT_THAT(answered("Link: </a>; rel=next, </v1/jobs>; rel=Preload\r\n").head, Not(HasSubstr("Link")));
}

TEST(ServiceHeads, ARouteLeavesOutWhatNamesAnItem) {
  const auto route = [](const std::string& path) { return route_of({"GET", prefix + path}, prefix); };
  EXPECT_EQ(route("/v1/files/abc?x=1"), route("/v1/files/def"));
  EXPECT_NE(route("/v1/files"), route("/v1/models"));
}

TEST(ServiceHeads, OnlyPlainChunksAreAKnownTransferEncoding) {
  const auto is_known = [](decltype(AppRequest::fields) fields) {
    return AppRequest{.fields = std::move(fields)}.has_known_framing();
  };
  EXPECT_TRUE(is_known({{"transfer-encoding", "Chunked"}}));
  for (const auto* coding : {"identity", "", "gzip, chunked"})
    EXPECT_FALSE(is_known({{"Transfer-Encoding", coding}})) << coding;
  EXPECT_FALSE(is_known({{"Transfer-Encoding", "chunked"}, {"Transfer-Encoding", "identity"}}));
  EXPECT_FALSE(is_known({{"Transfer-Encoding", "chunked"}, {"Content-Length", "5"}}));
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
