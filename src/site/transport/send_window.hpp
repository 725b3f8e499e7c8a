// SendWindow: limits the bytes in flight to a peer, by measuring the queueing delay. Callers pass in the time.
//
// Nothing can overtake the bytes that libzmq, the kernel or a proxy has buffered, and on a slow link that is seconds of
// data. A receipt says when a piece arrived, by the peer's clock. The time that a piece took beyond the quickest piece
// was spent in queues; the clocks' offset cancels out, and so do queues in the other direction. The window is what the
// link carries in a round trip plus 100 to 300 ms. A piece that travels alone resets the quickest time. The window
// drains once a minute to force that, since clocks drift and routes change.
#pragma once

#include <deque>

#include "src/site/transport/bandwidth.hpp"
#include "src/site/transport/envelope.hpp"

namespace hansa::transport {

inline std::uint64_t microseconds_of(Clock::time_point at) {
  return static_cast<std::uint64_t>(at.time_since_epoch() / std::chrono::microseconds(1));
}

class SendWindow {
 public:
  bool is_empty() const { return pieces_.empty(); }
  bool is_open(Clock::time_point now) const {
    return is_empty() || (in_flight_ < window_ && pieces_.size() < pieces_max && now < drain_at_);
  }
  std::size_t piece_bytes() const { return std::clamp(window_ / 8, piece_bytes_min, piece_bytes_max); }

  // Records a sent piece, and returns its number.
  std::uint64_t sent(std::size_t bytes, Clock::time_point now);
  // A receipt also acknowledges all earlier pieces.
  void hear(const Receipt& receipt, Clock::time_point now);
  // Call this for a new connection: it forgets the pieces in flight, whose receipts will never come.
  void restart();

  static constexpr std::size_t pieces_max = 4'096;

 private:
  static constexpr std::size_t piece_bytes_min = 8u << 10, piece_bytes_max = 512u << 10;
  static constexpr std::size_t window_first = 256u << 10, window_max = 32u << 20;

  struct Sent {
    std::uint64_t number = 0;
    std::size_t bytes = 0;
    std::size_t in_flight = 0;  // the bytes in flight when it was sent, including its own
    Clock::time_point at;
  };
  void resize(const Sent& piece, double round_trip_us, double one_way_us);

  std::deque<Sent> pieces_;
  std::uint64_t last_number_ = 0;
  std::size_t in_flight_ = 0;
  std::size_t window_ = window_first;
  double quickest_us_ = 0;
  Clock::time_point drain_at_{};
};

}  // namespace hansa::transport
