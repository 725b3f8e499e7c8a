// What an origin and a host send each other on the stream lane (docs/contributors/protocol/streams.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hansa::streams {

// On the control lane, to a site with reach_label: "dial the stream lane, or keep it".
inline constexpr std::string_view lane_wanted = "\xff\xffstreams";

struct LaneMessage {
  // Numbers are sent: append only.
  enum class Kind : std::uint8_t {
    open = 1,    // the run's folder name, NUL, its user, NUL, a StreamRequest
    frames = 2,  // whole ones; `offset` is the cost of all before them
    credit = 3,  // `offset` is the cost of all that the reader has taken
    ping = 4,    // `offset` is the cost of all that was sent
    close = 5,   // a failure_text()
  };

  Kind kind = Kind::ping;
  bool to_host = false;
  std::uint64_t stream = 0;  // chosen by the origin
  std::uint64_t offset = 0;
  std::string_view body = {};

  std::string encode() const;
  static std::optional<LaneMessage> decode(std::string_view bytes);
};

}  // namespace hansa::streams
