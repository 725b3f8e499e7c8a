#include "src/clients/command/http/response_reader.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

namespace hansa::client {
namespace {

// A connection that brings `bytes` in pieces of `size`, then ends.
ResponseReader::Receive in_pieces(std::string bytes, std::size_t size) {
  return [bytes = std::move(bytes), size, sent = std::size_t{0}](std::string& into) mutable {
    const auto next = std::min(size, bytes.size() - sent);
    into.append(bytes, sent, next);
    sent += next;
    return next > 0;
  };
}

const std::string sized = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello";
const std::string chunked =
    "HTTP/1.1 200 OK\r\nTransfer-Encoding: Chunked\r\n\r\n3\r\nhel\r\n2;note=x\r\nlo\r\n0\r\nDigest: none\r\n\r\n";

TEST(ResponseReader, ReadsWhatADaemonAndWhatAProxySendsHoweverItIsCut) {
  for (std::size_t size = 1; size <= sized.size() + chunked.size(); ++size) {
    ResponseReader reader(in_pieces(sized + chunked + sized, size));
    for (int i = 0; i < 3; ++i) {
      Reply reply;
      ASSERT_TRUE(reader.read(reply)) << size;
      EXPECT_EQ(reply.status, 200);
      EXPECT_EQ(reply.body, "hello");
      EXPECT_FALSE(reader.connection_is_over());
    }
  }
}

TEST(ResponseReader, WithoutALengthTheBodyEndsWithTheConnection) {
  ResponseReader reader(in_pieces("HTTP/1.0 200 OK\r\n\r\nhello", 7));
  Reply reply;
  ASSERT_TRUE(reader.read(reply));
  EXPECT_EQ(reply.body, "hello");
  EXPECT_TRUE(reader.connection_is_over());
}

TEST(ResponseReader, PassesOverWhatIsSaidBeforeTheAnswer) {
  ResponseReader reader(in_pieces("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n" + sized, 1'000));
  Reply reply;
  ASSERT_TRUE(reader.read(reply));
  EXPECT_EQ(reply.status, 204);
  ASSERT_TRUE(reader.read(reply));
  EXPECT_EQ(reply.body, "hello");
}

TEST(ResponseReader, HeadersAreFoundInAnyCase) {
  ResponseReader reader(in_pieces("HTTP/1.1 200 OK\r\nCONNECTION:Close\r\ncontent-LENGTH:  0 \r\n\r\n", 1'000));
  Reply reply;
  ASSERT_TRUE(reader.read(reply));
  EXPECT_TRUE(reader.connection_is_over());
  EXPECT_EQ(reply.headers["content-length"], "0");
}

TEST(ResponseReader, AnAnswerThatBreaksOffIsNone) {
  for (const auto& whole : {sized, chunked}) {
    for (std::size_t bytes = 0; bytes < whole.size(); ++bytes) {
      ResponseReader reader(in_pieces(whole.substr(0, bytes), 1'000));
      Reply reply;
      EXPECT_FALSE(reader.read(reply)) << bytes;
    }
  }
}

TEST(ResponseReader, WhatIsNoHttpIsNoAnswer) {
  for (const auto* text : {"SSH-2.0-OpenSSH\r\n\r\n", "HTTP/1.1 abc\r\n\r\n",
                           "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n\r\n",
                           "HTTP/1.1 200 OK\r\nContent-Length: five\r\n\r\nhello"}) {
    ResponseReader reader(in_pieces(text, 1'000));
    Reply reply;
    EXPECT_FALSE(reader.read(reply)) << text;
  }
}

}  // namespace
}  // namespace hansa::client
