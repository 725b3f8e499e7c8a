// PeerLane: when to dial, and what follows from an attempt that fails.
#include "messages/link_causes.hpp"
#include "src/site/transport/peer_lane.hpp"

namespace hansa::transport {
namespace {

constexpr DialPlan::Pause name_asked_again{20};

}  // namespace

// A change of connections can lose frames, so a lane keeps the connection that it has. While the control lane is
// dialled in vain, the other lanes would be of no use.
bool PeerLane::wants_to_dial() const {
  if (!is_wanted_ || plan_.empty() || link_.up(Via::accepted)) return false;
  const auto* control = lane_ == Lane::control ? nullptr : reactor_.lane_of(site_, Lane::control);
  return control == nullptr || !control->history_.is_failing();
}

// How long this side waits to be dialled, before it dials itself.
DialPlan::Pause PeerLane::yield() const {
  return link_.preferred() == Via::accepted && listener_ != nullptr ? reactor_.dialling.yield : DialPlan::Pause{0};
}

void PeerLane::dial_in(DialPlan::Pause pause) {
  dial_at_ = reactor_.now + pause;
  reactor_.timers_changed = true;
}

void PeerLane::redial(DialPlan::Pause pause) {
  if (up()) return;
  history_.hurry();
  if (dialler_ && !dialler_->is_stale()) return;
  drop_dialler();
  plan_.succeeded();
  dial_in(pause);
}

void PeerLane::dial() {
  const auto hop = first_hop(reactor_, plan_.endpoint());
  const auto answer = reactor_.names.numeric(hop, reactor_.now);
  dialled_at_ = reactor_.now;
  switch (answer.state) {
    case Names::State::known:
      return dial(answer.endpoint);
    case Names::State::asking:
      return dial_in(name_asked_again);
    case Names::State::unknown:
      return dial_failed({ReasonCode::link_name_unknown, {{"endpoint", hop}}});
  }
}

void PeerLane::dial(const std::string& endpoint) {
  try {
    dialler_ = std::make_unique<Dialler>(reactor_, lane_, key_, plan_.endpoint(), endpoint, *this);
    reactor_.timers_changed = true;
  } catch (const zmq::error_t& error) {
    dial_failed({ReasonCode::link_cannot_dial, {{"endpoint", endpoint}, {"error", error.what()}}});
  }
}

void PeerLane::drop_dialler() {
  if (!dialler_) return;
  dialler_->close();
  reactor_.graveyard.push_back(std::move(dialler_));
  reactor_.timers_changed = true;
}

void PeerLane::dial_failed(Reason why) {
  drop_dialler();
  if (up()) return dial_in(plan_.after_failure());
  history_.attempt_failed(std::move(why), reactor_.tries_spare_key.contains(site_));
  dial_in(plan_.after_failure());
  if (plan_.begins_round()) report(history_.end_round(reactor_.now));
  if (history_.may_rest(reactor_.now, reactor_.dialling.rare_after))
    dial_at_ = std::max(dial_at_, dialled_at_ + plan_.jittered(reactor_.dialling.rare));
}

// The lanes that have waited for the control lane begin anew.
void PeerLane::dialling_succeeded() {
  const bool was_failing = std::exchange(history_, {}).is_failing();
  if (lane_ != Lane::control || !was_failing) return;
  for (const Lane each : {Lane::bulk, Lane::stream}) {
    auto* sibling = reactor_.lane_of(site_, each);
    if (sibling == nullptr) continue;
    sibling->history_ = {};
    sibling->redial(sibling->yield());
  }
}

}  // namespace hansa::transport
