// SilenceWatch: detects a dead connection soon after a message is sent on it, or from a given time on.
// The caller passes the current time.
//
// TCP's own timeout covers only the path to the next proxy. So a peer that stays silent after a message is pinged.
#pragma once

#include "src/site/transport/bandwidth.hpp"

namespace hansa::transport {

// How the side that dialled watches an idle connection.
struct Heartbeat {
  std::chrono::milliseconds interval;  // silence for so long brings a ping
  std::chrono::milliseconds timeout;   // the limit of the watch that waits for its answer
};

class SilenceWatch {
 public:
  enum class Verdict : std::uint8_t { none, ping, dead };  // the gravest last

  explicit SilenceWatch(Clock::duration silence_max) : before_ping_(silence_max / 6) {}

  // Starts the wait for an answer. `on_the_way`, the time that sending the message may take, extends the timeout.
  void expect_answer(Clock::time_point now, Clock::duration on_the_way = {}) {
    if (due_ == never) due_ = now + before_ping_;
    if (has_pinged_)
      due_ += on_the_way;
    else
      extra_ += on_the_way;
  }
  // Pings at that time, unless the peer is heard before.
  void doubt(Clock::time_point from) {
    if (!has_pinged_) due_ = from;
  }
  void heard() {
    due_ = never;
    has_pinged_ = false;
    extra_ = {};
  }

  Verdict tick(Clock::time_point now) {
    if (now < due_) return Verdict::none;
    const bool was_paused = now - due_ > std::chrono::seconds(1);  // this process stalled, so an answer may be unread
    if (std::exchange(has_pinged_, true) && !was_paused) return Verdict::dead;
    due_ = now + 5 * before_ping_ + extra_;
    return Verdict::ping;
  }
  bool is_ping_unanswered() const { return has_pinged_; }
  Clock::time_point deadline() const { return due_; }

 private:
  Clock::duration before_ping_, extra_{};
  Clock::time_point due_ = never;
  bool has_pinged_ = false;
};

}  // namespace hansa::transport
