// PeerLane: moves messages between the Flow and the connection in use.
#include "messages/link_causes.hpp"
#include "src/site/transport/peer_lane.hpp"

namespace hansa::transport {

FlushResult PeerLane::flush() {
  // Pause after a full socket, because retrying it on every turn of the loop would keep a core busy.
  constexpr std::chrono::milliseconds pause_when_full{1};
  if (reactor_.now < retry_at_) return FlushResult::blocked;
  for (int i = 0; i < messages_per_turn(lane_); ++i) {
    const auto via = link_.in_use();
    if (!via || (!held_ && !hold_next())) return FlushResult::idle;
    switch (transmit(*via)) {
      case SendResult::full:
        retry_at_ = reactor_.now + pause_when_full;
        return FlushResult::blocked;
      case SendResult::gone:
        close(*via);
        report(ReasonCode::link_closed);
        return FlushResult::idle;
      case SendResult::sent:
        count_sent();
    }
  }
  return FlushResult::more;
}

bool PeerLane::hold_next() {
  auto next = flow_.next(Clock::now());
  reactor_.tick_by(flow_.deadline());
  if (!next) return false;
  const auto size = next->bytes.size();
  held_.emplace(Held{message_of(std::move(next->bytes)), next->frames, size});
  return true;
}

SendResult PeerLane::transmit(Via via) {
  stamp(held_->message.data<char>(), link_.term());
  return via == Via::dialled ? dialler_->send(held_->message) : listener_->send(accepted_, held_->message);
}

void PeerLane::count_sent() {
  reactor_.counters.frames_sent += held_->frames;
  reactor_.counters.bytes_sent += held_->bytes;
  traffic_.sent += held_->bytes;
  held_.reset();
}

void PeerLane::receive(Via via, std::string_view message) {
  auto unpacked = unpack(message, lane_);
  if (!unpacked) return refuse(via);
  if (!link_.takes(via, unpacked->term)) {
    reactor_.counters.frames_dropped += unpacked->frames.size();
    return;
  }
  reactor_.counters.bytes_received += message.size();
  traffic_.received += message.size();
  const auto whole = flow_.hear(*unpacked, message.size(), Clock::now());
  if (lane_ == Lane::bulk) traffic_.busy_until = flow_.busy_until();
  if (lane_ != Lane::control || unpacked->frames.empty()) wake();
  if (unpacked->ping && unpacked->ping != lane_) doubt(*unpacked->ping);
  if (whole) unpacked = unpack(*whole, lane_);
  if (!unpacked) return refuse(via);
  reactor_.counters.frames_received += unpacked->frames.size();
  for (const auto frame : unpacked->frames) reactor_.handler.on_frame(site_, lane_, frame);
  if (link_.dialled_is_dead()) close(Via::dialled);
}

void PeerLane::refuse(Via via) {
  ++reactor_.counters.frames_refused;
  reactor_.notice("cut the " + to_word(lane_) + " connection of " + site_.value + ": it sent a malformed message");
  close(via);
  report({ReasonCode::link_bad_frames, {{"detail", "a malformed envelope"}}});
}

void PeerLane::begin_flow() {
  if (const auto via = link_.in_use())
    flow_.begin(link_.peer_run(), *via, heartbeat_of(reactor_.timing, lane_), Clock::now());
  wake();
  if (lane_ != Lane::control) return;
  for (const Lane each : {Lane::bulk, Lane::stream}) doubt(each);  // what broke one connection may have broken all
}

void PeerLane::tick_flow() {
  const auto via = link_.in_use();
  if (!via || reactor_.now < flow_.deadline()) return;
  const auto verdict = flow_.tick(reactor_.now);
  wake();
  if (verdict == SilenceWatch::Verdict::ping) ask_peer_to_test();
  if (verdict != SilenceWatch::Verdict::dead) return;
  reactor_.remark("closed the " + to_word(lane_) + " connection of " + site_.value + ": it does not answer");
  close(*via);
  report(ReasonCode::link_fell_silent);
}

void PeerLane::wake() {
  reactor_.woken.push_back(outbox_);
  reactor_.tick_by(flow_.deadline());
}

void PeerLane::doubt(Lane which) {
  auto* sibling = reactor_.lane_of(site_, which);
  if (sibling == nullptr || !sibling->up()) return;
  sibling->flow_.doubt(Clock::now());
  sibling->wake();
}

// Has the peer test this lane. It may be the only side that can dial, and would not notice a dead idle connection.
void PeerLane::ask_peer_to_test() {
  auto* control = reactor_.lane_of(site_, Lane::control);
  if (control == nullptr || control == this || link_.in_use() == Via::dialled) return;
  control->flow_.ping(lane_);
  control->wake();
}

}  // namespace hansa::transport
