// StreamEnd: a stream at one daemon. It moves frames between a local socket and the lane, within a window.
//
// The socket is read only while the other end has room, so a stalled reader stalls its own writer and nothing else.
// The window is what the reader took in the last 100 ms. So a distant, fast link stays full, and on a slow link a
// keystroke in another stream waits no longer than that.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <memory>

#include "src/api/stream_frames/frames.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::streams {

inline constexpr std::uint64_t window_min = 256u << 10, window_max = 2u << 20;

// A message counts as at least 2 KiB in the window, so that the window bounds the number of messages too.
inline std::uint64_t cost_of(std::string_view frames) {
  return std::max<std::uint64_t>(frames.size(), 2'048);
}

class StreamEnd {
 public:
  using Time = std::chrono::steady_clock::time_point;

  using EndMark = std::shared_ptr<std::atomic<bool>>;

  // Frames that arrived earlier are written once the socket is attached. With `mark` the socket is plain: it carries
  // only the payloads of `data` frames. An `end` frame then sets the mark and shuts the socket down.
  void attach(Fd socket, EndMark mark = {});
  int socket() const { return socket_.get(); }

  // --- From the socket to the lane
  bool may_read() const { return socket_.valid() && !is_read_out_ && sent_ - credited_ < window_; }
  // Reads the socket once, and returns the frames that are now complete.
  std::string read();
  // The other side has closed the socket, or sent an oversized frame.
  bool is_closed() const { return is_read_out_ && !plain_end_; }
  std::uint64_t sent() const { return sent_; }
  void count_sent(std::string_view frames) { sent_ += cost_of(frames); }
  // Returns false if the peer acknowledges more than was sent, or less than before.
  bool take_credit(std::uint64_t offset, Time now);

  // --- From the lane to the socket
  // Returns false after a gap in the offsets, beyond the window, or if a frame is incomplete.
  bool receive(std::uint64_t offset, std::string_view frames);
  std::uint64_t received() const { return received_; }
  // Queues frames for the socket.
  void add(std::string_view frames);
  // Writes queued frames until the socket is full. After a socket error they are dropped.
  void write();
  bool has_unwritten() const { return !unwritten_.empty(); }
  std::optional<std::uint64_t> credit_due();
  std::uint64_t credit_given() const { return told_; }

 private:
  struct Piece {
    std::string bytes;
    std::uint64_t offset_after = 0;
    bool shuts_down = false;
  };

  Fd socket_;
  EndMark plain_end_;  // null unless the socket is plain

  std::string incomplete_;
  bool is_read_out_ = false;
  std::uint64_t sent_ = 0, credited_ = 0, window_ = window_min;
  std::pair<Time, std::uint64_t> period_;  // when the measuring period began, and credited_ at that time

  std::deque<Piece> unwritten_;
  std::uint64_t received_ = 0, written_ = 0, told_ = 0;
};

}  // namespace hansa::streams
