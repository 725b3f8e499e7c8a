// Outbox: frames on their way from any thread to the transport's own, for one lane of one peer.
//
// It is open only while there is a connection: a frame for a peer that is not there is refused at once, and what waits
// when a connection is lost is dropped, for a probe delivered late would be a false proof of life. It is bounded in
// frames and in bytes; what does not fit is refused. Each haste has a line of its own. On the control lane that of
// urgent frames is a sixteenth as long, and leaves first.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/transport.hpp"

namespace hansa::transport {

inline constexpr std::size_t haste_count = 3;

struct OutboxBounds {
  std::size_t frames_max = 0;
  std::size_t bytes_max = 0;
};

enum class PushResult : std::uint8_t { refused, queued, first };  // first: nobody has told the transport's thread yet

class Outbox {
 public:
  explicit Outbox(OutboxBounds bounds, Lane lane = Lane::control)
      : lines_{Line{bounds}, Line{lane == Lane::control ? sixteenth(bounds) : bounds}, Line{bounds}} {}

  PushResult push(std::string frame, Haste haste = Haste::ordinary);
  // As many frames as travel in one message.
  std::vector<std::string> take(std::optional<Haste> only = {});
  // Says that the transport's thread has heard of what is here: the next push is `first` again.
  void heard();

  void open();
  // Returns how many frames were dropped.
  std::size_t close();

 private:
  struct Line {
    OutboxBounds bounds;
    std::deque<std::string> frames{};
    std::size_t bytes = 0;

    bool has_room_for(std::size_t size) const {
      return frames.size() < bounds.frames_max && bytes + size <= bounds.bytes_max;
    }
  };
  static OutboxBounds sixteenth(const OutboxBounds& bounds) {
    return {.frames_max = bounds.frames_max / 16 + 1, .bytes_max = bounds.bytes_max / 16 + 1};
  }

  std::mutex mutex_;
  std::array<Line, haste_count> lines_;
  bool open_ = false;
  bool announced_ = false;
};

}  // namespace hansa::transport
