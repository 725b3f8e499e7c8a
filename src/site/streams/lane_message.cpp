#include "src/site/streams/lane_message.hpp"

#include "src/api/stream_frames/frames.hpp"

namespace hansa::streams {

std::string LaneMessage::encode() const {
  std::string out{static_cast<char>(kind), static_cast<char>(to_host)};
  out.reserve(body.size() + 64);  // also for the transport's envelope
  append_number(out, stream, 8);
  append_number(out, offset, 8);
  out += body;
  return out;
}

std::optional<LaneMessage> LaneMessage::decode(std::string_view bytes) {
  constexpr std::size_t head_bytes = 18;
  if (bytes.size() < head_bytes || number_in(bytes.substr(1, 1)) > 1) return std::nullopt;
  return LaneMessage{.kind = static_cast<Kind>(bytes[0]),
                     .to_host = bytes[1] != 0,
                     .stream = number_in(bytes.substr(2, 8)),
                     .offset = number_in(bytes.substr(10, 8)),
                     .body = bytes.substr(head_bytes)};
}

}  // namespace hansa::streams
