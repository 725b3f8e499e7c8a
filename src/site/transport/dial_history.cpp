#include "src/site/transport/dial_history.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "messages/link_causes.hpp"

namespace hansa::transport {
namespace {

// A peer also refuses a greeting when both sides dial at once, and the first ones of a second daemon (Link::refused).
constexpr int harmless_refusals_max = 3;

// How far an attempt came. It is 0 if it has reached no other machine, or only a proxy.
std::ptrdiff_t progress_of(ReasonId code) {
  constexpr std::array steps{ReasonCode::link_no_answer, ReasonCode::link_refused,    ReasonCode::link_no_handshake,
                             ReasonCode::link_not_hansa, ReasonCode::link_other_key,  ReasonCode::link_wrong_port,
                             ReasonCode::link_put_off,   ReasonCode::link_key_refused};
  const auto* step = std::ranges::find(steps, code);
  return step == steps.end() ? 0 : step - steps.begin() + 1;
}

}  // namespace

void DialHistory::attempt_failed(Reason why, bool with_spare_key) {
  if (progress_of(why.code) >= progress_of(ReasonCode::link_other_key)) {
    round_found_daemon_ = true;
    unanswered_since_.reset();
    const bool is_harmless = why.code == ReasonCode::link_wrong_port && ++greetings_refused_ <= harmless_refusals_max;
    if (with_spare_key || is_harmless) why = cause_;
  }
  if (of_round_.empty() || progress_of(why.code) > progress_of(of_round_.code)) of_round_ = std::move(why);
}

const Reason& DialHistory::end_round(Clock::time_point now) {
  if (!std::exchange(round_found_daemon_, false) && !unanswered_since_) unanswered_since_ = now;
  is_failing_ = true;
  is_hurried_ = false;
  return cause_ = std::exchange(of_round_, {});
}

}  // namespace hansa::transport
