// The framing of WebSocket (RFC 6455), without extensions. The command links no HTTP library, so both ends use this.
//
// Each binary message is one frame of a stream: its kind, then its payload.
#pragma once

#include <chrono>

#include "src/api/stream_frames/frames.hpp"

namespace hansa::streams {

enum class Opcode : std::uint8_t { continuation = 0, binary = 2, close = 8, ping = 9, pong = 10 };
enum class Sender : std::uint8_t { client, server };

// Each end sends a heartbeat every `websocket_beat`, and gives the other up after `websocket_silence_max` of silence.
inline constexpr std::chrono::seconds websocket_beat{10}, websocket_silence_max{60};

std::string websocket_message(Sender sender, Opcode opcode, std::string_view payload = {});
std::string websocket_message(Sender sender, Frame frame);

class WebSocketReader {
 public:
  struct Message {
    Opcode opcode = Opcode::binary;
    std::string payload;

    // Only for a binary message.
    Frame frame() const { return {static_cast<FrameKind>(payload.front()), std::string_view(payload).substr(1)}; }
  };

  explicit WebSocketReader(Sender sender) : sender_(sender) {}

  void add(std::string_view bytes) { bytes_.erase(0, std::exchange(taken_, 0)).append(bytes); }
  std::optional<Message> next();
  // True after a framing error, a text message, or a message that is empty or too large.
  bool is_broken() const { return is_broken_; }

 private:
  std::optional<Message> next_fragment(bool& is_final);
  bool allows(Opcode opcode, bool is_final, std::uint64_t size) const;

  Sender sender_;
  std::string bytes_;
  std::size_t taken_ = 0;
  std::string begun_;  // the fragments of the unfinished message
  bool has_begun_ = false;
  bool is_broken_ = false;
};

}  // namespace hansa::streams
