// What an origin and a host send each other on the stream lane (docs/contributors/protocol/streams.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hansa::streams {

// Sent on the control lane to a site that has reach_label. It means: "dial the stream lane, or keep it open".
inline constexpr std::string_view lane_wanted = "\xff\xffstreams";

struct LaneMessage {
  // These numbers go over the wire, so only append new kinds.
  enum class Kind : std::uint8_t {
    open = 1,    // the run's folder name, NUL, its user, NUL, a StreamRequest
    frames = 2,  // whole frames; `offset` sums cost_of() over all earlier ones
    credit = 3,  // `offset` sums cost_of() over all frames that the reader has taken
    ping = 4,    // `offset` sums cost_of() over all frames sent so far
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
