#include "src/site/transport/peer_lane.hpp"

#include <algorithm>
#include <cstring>

#include "messages/link_causes.hpp"
#include "src/site/transport/envelope.hpp"

namespace hansa::transport {
namespace {

Via preferred_between(const TransportKey& own, const TransportKey& peer) {
  return own < peer ? Via::dialled : Via::accepted;
}

// Any two sites draw differently; nothing secret hangs on it.
std::uint32_t seed_of(const TransportKey& own, const TransportKey& peer) {
  std::uint32_t seed = 1;
  for (std::size_t i = 0; i < own.bytes.size(); ++i) seed = seed * 31 + own.bytes[i] + 7u * peer.bytes[i];
  return seed;
}

}  // namespace

PeerLane::PeerLane(Reactor& reactor, Lane lane, const SiteName& site, const TransportKey& key,
                   std::vector<std::string> endpoints, Listener* listener)
    : reactor_(reactor),
      lane_(lane),
      site_(site),
      key_(key),
      listener_(listener),
      link_(preferred_between(reactor.keys.own, key), reactor.last_term),
      outbox_(std::make_shared<Outbox>(reactor.bounds[index_of(lane)], lane)),
      endpoints_(std::move(endpoints)),
      plan_(endpoints_, reactor.dialling.pause_first, reactor.dialling.pause_longest, seed_of(reactor.keys.own, key)) {
  dial_in(yield());
}

PeerLane::~PeerLane() {
  cut(never);
  reactor_.last_term = std::max(reactor_.last_term, link_.term());
}

void PeerLane::set_endpoints(std::vector<std::string> endpoints) {
  if (endpoints == endpoints_) return;
  endpoints_ = std::move(endpoints);
  history_ = {};
  plan_ = DialPlan(endpoints_, reactor_.dialling.pause_first, reactor_.dialling.pause_longest,
                   seed_of(reactor_.keys.own, key_));
  if (dialler_ && dialler_->up()) return;
  drop_dialler();
  dial_in(DialPlan::Pause{0});
}

void PeerLane::keep_for(std::chrono::milliseconds time) {
  wanted_until_ = std::max(is_wanted_ ? wanted_until_ : reactor_.now, reactor_.now + time);
  reactor_.timers_changed = true;
  if (std::exchange(is_wanted_, true)) return;
  plan_.succeeded();
  if (link_.preferred() == Via::accepted && listener_)
    dial_at_ = std::max(dial_at_, reactor_.now + reactor_.dialling.yield);
}

void PeerLane::expire() {
  if (reactor_.now < wanted_until_) return;
  is_wanted_ = false;
  wanted_until_ = never;
  cut(dial_at_);
}

// --- Connections ----------------------------------------------------------------------------------------------------

bool PeerLane::on_accepted(const std::string& routing_id, Run run) {
  // No frame may leave on a connection that ours is about to replace.
  if (link_.preferred() == Via::dialled && dialler_ && dialler_->awaits_welcome()) return false;
  if (link_.up(Via::accepted)) close(Via::accepted);
  if (link_.contradicts(Via::accepted, run)) {
    if (link_.up(Via::dialled)) close(Via::dialled);
    if (!goes_on_greeting(run)) return false;
  }
  accepted_ = routing_id;
  establish(Via::accepted, run);
  if (dialler_ && !dialler_->up()) drop_dialler();
  return true;
}

void PeerLane::on_dialled_up(Run run) {
  plan_.succeeded();
  if (!link_.contradicts(Via::dialled, run)) return establish(Via::dialled, run);
  if (link_.up(Via::accepted)) close(Via::accepted);
  if (goes_on_greeting(run)) return establish(Via::dialled, run);
  close(Via::dialled);
}

// A process that goes on greeting is alive, beside another with the same key: the site's machine or folder was copied.
// Each gets its turn, so that the controller hears both and decides which of them counts.
bool PeerLane::goes_on_greeting(Run run) {
  if (!link_.refused(run)) return false;
  if (lane_ == Lane::control) {
    reactor_.notice("two daemons connect with the transport key of " + site_.value +
                    ": one of them runs on a copy of its machine or folder; stop that one");
  }
  return true;
}

void PeerLane::on_dialled_lost() {
  if (link_.up(Via::dialled))
    broke(Via::dialled);
  else
    dial_failed(dialler_->failure());
}

void PeerLane::establish(Via via, Run run) {
  const auto was_in_use = link_.in_use();
  link_.established(via, run);
  if (link_.in_use() != was_in_use) begin_flow();
  spare_until_ = link_.dialled_is_spare() ? reactor_.now + reactor_.dialling.spare : never;
  reactor_.timers_changed = true;
  dialling_succeeded();
  if (!was_in_use) tell_up();
}

void PeerLane::lose(Via via) {
  const bool was_in_use = link_.in_use() == via;
  link_.lost(via);
  spare_until_ = never;
  if (via == Via::dialled) {
    drop_dialler();
    dial_in(plan_.after_loss());
  } else if (!link_.up(Via::dialled)) {
    dial_in(link_.preferred() == Via::accepted ? reactor_.dialling.yield : DialPlan::Pause{0});
  }
  if (was_in_use) tell_down();
  if (was_in_use && up()) {
    begin_flow();
    tell_up();
  }
  if (via == Via::accepted && !up()) ask_peer_to_test();
  if (link_.dialled_is_retired()) close(Via::dialled);
}

// The connection has ended without this side's doing.
void PeerLane::broke(Via via) {
  const bool was_silent = flow_.is_peer_silent();
  lose(via);
  report(was_silent ? ReasonCode::link_fell_silent : ReasonCode::link_closed);
}

void PeerLane::report(const Reason& why) {
  if (lane_ == Lane::control && !up() && !why.empty()) reactor_.handler.on_link_failure(site_, why);
}

void PeerLane::close(Via via) {
  if (via == Via::accepted && listener_) listener_->cut(accepted_);
  lose(via);
}

void PeerLane::cut(Clock::time_point until) {
  if (link_.up(Via::accepted)) close(Via::accepted);
  if (link_.up(Via::dialled)) close(Via::dialled);
  drop_dialler();
  dial_at_ = until;
}

void PeerLane::tell_up() {
  outbox_->open();
  reactor_.handler.on_link(site_, lane_, true);
}

void PeerLane::tell_down() {
  if (lane_ == Lane::stream && !up()) {  // its streams are broken, and the next one asks anew
    is_wanted_ = false;
    wanted_until_ = never;
  }
  reactor_.counters.frames_dropped += outbox_->close() + flow_.end() + (held_ ? held_->frames : 0);
  held_.reset();
  reactor_.handler.on_link(site_, lane_, false);
}

// --- Time ------------------------------------------------------------------------------------------------------------

void PeerLane::tick() {
  tick_flow();
  if (dialler_ && !dialler_->up() && reactor_.now >= dialler_->greeted_by()) dial_failed(dialler_->failure());
  if (reactor_.now >= spare_until_ && link_.dialled_is_spare()) close(Via::dialled);
  if (!dialler_ && wants_to_dial() && reactor_.now >= dial_at_) dial();
}

Clock::time_point PeerLane::deadline() const {
  if (!dialler_) return std::min(flow_.deadline(), wants_to_dial() ? dial_at_ : never);
  return std::min(flow_.deadline(), dialler_->up() ? spare_until_ : dialler_->greeted_by());
}

}  // namespace hansa::transport
