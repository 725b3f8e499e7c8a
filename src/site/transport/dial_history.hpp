// DialHistory: why the dialling of one lane fails, and since when nobody has answered.
//
// A round tries each endpoint once, and its cause is that of the attempt that came furthest. The history outlives its
// lane, because a lane is replaced whenever another key of the peer is tried. The caller passes the current time.
#pragma once

#include <optional>

#include "hansa/types/reason.hpp"
#include "src/site/transport/bandwidth.hpp"

namespace hansa::transport {

class DialHistory {
 public:
  // A spare key is expected to fail, so what a daemon answers to it does not count as a cause.
  void attempt_failed(Reason why, bool with_spare_key);
  // Returns why the lane is down; empty while that is not known.
  const Reason& end_round(Clock::time_point now);
  // The next round goes without pauses between its endpoints.
  void hurry() { is_hurried_ = true; }

  bool is_failing() const { return is_failing_; }
  // Whether the last round found no daemon at any endpoint.
  bool finds_nobody() const { return unanswered_since_.has_value(); }
  // Whether nobody has answered for `patience`, so that the next attempt can wait.
  bool may_rest(Clock::time_point now, Clock::duration patience) const {
    return !is_hurried_ && unanswered_since_ && now - *unanswered_since_ >= patience;
  }

 private:
  Reason cause_, of_round_;
  std::optional<Clock::time_point> unanswered_since_;
  int greetings_refused_ = 0;
  bool round_found_daemon_ = false;
  bool is_failing_ = false;
  bool is_hurried_ = false;
};

}  // namespace hansa::transport
