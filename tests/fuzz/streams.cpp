// What a client, a job's exec and another site send on a stream.
#include "src/api/stream_frames/port_names.hpp"
#include "src/api/stream_frames/websocket.hpp"
#include "src/site/streams/stream_table.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;
using namespace hansa::streams;

namespace {

struct WillingHost final : StreamWorld {
  bool send(const SiteName&, std::string message) override { return LaneMessage::decode(message).has_value(); }
  void want_lane(const SiteName&) override {}
  void watch(int, Handle, std::uint32_t) override {}
  void open_exec(const StreamRoute&, Handle) override {}
  bool is_current(const StreamRoute&) override { return true; }
  ReasonId objection_to(const StreamRoute&) override { return ReasonCode::none; }
  void audit(AuditNote note) override { fuzz::promise(note.text.size() < 100, "no content is audited"); }
};

std::string messages_in(std::string_view bytes, Sender sender, std::size_t piece) {
  WebSocketReader reader(sender);
  std::string all;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    reader.add(bytes.substr(at, piece));
    while (const auto message = reader.next()) {
      if (message->opcode == Opcode::binary) all += frame_of(message->frame().kind, message->frame().payload);
    }
  }
  return all;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view text = fuzz::text_of(data, size);
  for (const auto sender : {Sender::client, Sender::server})
    fuzz::promise(messages_in(text, sender, 7) == messages_in(text, sender, size), "pieces change no message");
  if (const auto request = StreamRequest::from_text(text))
    fuzz::promise(StreamRequest::from_text(request->to_text()) == request, "a request reads back");
  for (const auto& name : port_names_in(text)) fuzz::promise(name.find('/') == name.npos, "a port's name is no path");
  fuzz::promise(failure_in(text).text.find('\33') == std::string::npos, "a failure has no escapes");
  WillingHost world;
  StreamTable table({"here"}, world, 0);
  table.connect({{"there"}, {}, "ana"}, Fd(), "web", std::make_shared<std::atomic<bool>>(), {});
  while (const auto message = take_frame(text)) {
    table.on_message({"there"}, message->payload);
    table.tick();
  }
  return 0;
}
