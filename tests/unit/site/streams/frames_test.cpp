#include <gtest/gtest.h>

#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/api/stream_frames/sent_frames.hpp"
#include "src/api/stream_frames/websocket.hpp"
#include "src/site/streams/lane_message.hpp"

namespace hansa::streams {
namespace {

using namespace std::string_literals;

TEST(SentFrames, AreSentAgainFromAnyFrameAndOnlyWholeOnesAreForgotten) {
  SentFrames sent(100'000);
  std::string all;
  for (std::size_t size = 0; size < 1'000; ++size) {
    const std::string payload(size, static_cast<char>(size));
    sent.add({FrameKind::data, payload});
    EXPECT_EQ(sent.since(all.size()), frame_of(FrameKind::data, payload));
    all += frame_of(FrameKind::data, payload);
  }
  const auto kept = sent.since(0);
  EXPECT_EQ(kept, all.substr(sent.first_offset()));
  EXPECT_TRUE(kept.size() >= 100'000 && kept.size() < 200'000) << kept.size();
  std::string_view rest = kept;
  while (take_frame(rest)) continue;
  EXPECT_EQ(rest, "");
}

TEST(LastingStream, HasANameThatLeadsNowhereElseAndAnOffsetThatIsANumber) {
  const StreamRequest request{.lasting_name = "a1", .resumes_at = 7};
  EXPECT_EQ(StreamRequest::from_text(request.to_text()), request);
  for (const char* word : {"lasting=../a", "resume=", "resume=-1"})
    EXPECT_FALSE(StreamRequest::from_text(word)) << word;
}

TEST(StreamBytes, StayAsTheyWereReleased) {
  EXPECT_EQ(frame_of(FrameKind::data, "hi"), "\3\0\0\0\2hi"s);
  EXPECT_EQ((LaneMessage{LaneMessage::Kind::frames, true, 258, 7, "x"}.encode()),
            "\2\1\0\0\0\0\0\0\1\2\0\0\0\0\0\0\0\7x"s);
  EXPECT_EQ((StreamRequest{.command = {"ls", ""}, .terminal = TerminalSize{}}.to_text()),
            "argument=ls\0argument=\0terminal=24x80\0"s);
}

TEST(StreamRequests, NameNoAddressAndNoPath) {
  for (const auto* port : {"0", "65536", "080", "10.0.0.1:80", "../x", "/run/x", "Web", ""})
    EXPECT_FALSE(StreamRequest::from_text("port="s + port)) << port;
  EXPECT_EQ(StreamRequest::from_text("port=65535\0later=1\0"s), StreamRequest{.port = "65535"});
  EXPECT_EQ(port_names_in("web,tb_2").size(), 2u);
  for (const auto* list : {"web,", "80", "a,b,c,d,e,f,g,h,i"}) EXPECT_TRUE(port_names_in(list).empty()) << list;
}

TEST(StreamFailures, OfAHostCarryNoOtherCodeAndNoEscapes) {
  EXPECT_EQ(reason_of(failure_in("token_unknown")).code, ReasonCode::stream_broken);
  EXPECT_EQ(failure_in("stream_not_entered\0\33[2J"s).text, "the job can't be entered: [2J");
}

// The masked "Hello" of RFC 6455, section 5.7.
TEST(WebSocket, JoinsFragmentsAroundAPingFromAnyPieces) {
  const auto hello = "\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58"s;
  const auto bytes = "\x02" + hello + "\x89" + hello + "\x80" + hello;
  WebSocketReader reader(Sender::client);
  std::vector<std::string> payloads;
  for (const char byte : bytes) {
    reader.add({&byte, 1});
    if (const auto message = reader.next()) payloads.push_back(message->payload);
  }
  EXPECT_EQ(payloads, (std::vector{"Hello"s, "HelloHello"s}));
}

TEST(WebSocket, CarriesEachFormOfSize) {
  WebSocketReader reader(Sender::client);
  for (const std::size_t size : {1u, 125u, 126u, 65'535u, 65'536u, 131'073u}) {
    reader.add(websocket_message(Sender::client, Opcode::binary, std::string(size, 'x')));
    EXPECT_EQ(reader.next().value_or(WebSocketReader::Message{}).payload, std::string(size, 'x'));
  }
}

TEST(WebSocket, RefusesByTheHeadAlone) {
  for (const auto& head :
       {"\x82\x7f\0\0\0\0\0\2\0\2"s, "\x82\0"s, "\x81\1"s, "\x80\1"s, "\xc2\1"s, "\x09\0"s, "\x82\x81mask"s}) {
    WebSocketReader reader(Sender::server);
    reader.add(head);
    EXPECT_FALSE(reader.next());
    EXPECT_TRUE(reader.is_broken()) << testing::PrintToString(head);
  }
}

}  // namespace
}  // namespace hansa::streams
