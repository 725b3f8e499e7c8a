#include "src/site/transport/send_window.hpp"

#include <limits>

namespace hansa::transport {

std::uint64_t SendWindow::sent(std::size_t bytes, Clock::time_point now) {
  if (is_empty()) {
    quickest_us_ = std::numeric_limits<double>::max();
    drain_at_ = now + std::chrono::minutes(1);
  }
  in_flight_ += bytes;
  pieces_.push_back({++last_number_, bytes, in_flight_, now});
  return last_number_;
}

void SendWindow::hear(const Receipt& receipt, Clock::time_point now) {
  while (!is_empty() && pieces_.front().number <= receipt.number) {
    const auto piece = pieces_.front();
    pieces_.pop_front();
    in_flight_ -= piece.bytes;
    if (piece.number != receipt.number) continue;
    const auto left_us = static_cast<double>(microseconds_of(piece.at));
    resize(piece, static_cast<double>(microseconds_of(now) + 1) - left_us,
           static_cast<double>(receipt.at_us) - left_us);
  }
}

// The link carried `piece.in_flight` bytes in this round trip. If the link was not full, that is only a lower bound.
void SendWindow::resize(const Sent& piece, double round_trip_us, double one_way_us) {
  constexpr double slack_us = 100'000, growth_max = 4;
  quickest_us_ = std::min(quickest_us_, one_way_us);
  const auto without_queue_us = std::max(0.0, round_trip_us - (one_way_us - quickest_us_));
  const auto wanted_us = without_queue_us + std::min(without_queue_us, 2 * slack_us) + slack_us;
  const auto factor = std::min(wanted_us / round_trip_us, growth_max);
  const auto window = static_cast<double>(window_), carried = static_cast<double>(piece.in_flight);
  // Shrink the window only a little per receipt, because receipts come in bursts when both directions are busy.
  const auto fitting = factor < 1 ? std::min(window, 2 * carried) - (1 - factor) * static_cast<double>(piece.bytes)
                                  : std::max(window, carried * factor);
  window_ = std::clamp(static_cast<std::size_t>(std::max(fitting, 0.0)), piece_bytes_min, window_max);
}

void SendWindow::restart() {
  pieces_.clear();
  in_flight_ = 0;
  window_ = window_first;
}

}  // namespace hansa::transport
