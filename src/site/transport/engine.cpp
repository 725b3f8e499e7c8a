#include "src/site/transport/engine.hpp"

#include <algorithm>

namespace hansa::transport {

Engine::Engine(Reactor& reactor, TransportQueue& queue)
    : reactor_(reactor),
      queue_(queue),
      peers_(reactor, queue, listeners_),
      authenticator_(reactor, [this](std::string_view key) { return judge(key); }) {
  reactor_.lane_of = std::bind_front(&Peers::lane_of, &peers_);
  reactor_.poller.add(queue_.fd(), queue_, Lane::control);
}

Engine::~Engine() {
  peers_.clear();
  reactor_.graveyard.clear();
  reactor_.poller.remove(queue_.fd(), queue_);
}

Status Engine::listen(Lane lane, const std::vector<std::string>& endpoints) {
  auto& listener = listeners_[index_of(lane)];
  if (!endpoints.empty()) listener = std::make_unique<Listener>(reactor_, lane, *this);
  for (const auto& endpoint : endpoints)
    if (auto bound = listener->bind(endpoint); !bound) return bound;
  return success();
}

std::vector<std::string> Engine::endpoints(Lane lane) const {
  const auto& listener = listeners_[index_of(lane)];
  return listener ? listener->endpoints() : std::vector<std::string>();
}

void Engine::run() {
  while (!stopping_) turn();
  say_goodbye();
}

// What was handed over before the end still leaves, as far as peers take it.
void Engine::say_goodbye() {
  const auto deadline = Clock::now() + reactor_.goodbye;
  collect_announced();
  while (has_waiting() && Clock::now() < deadline) turn();
  while (reactor_.proxies.proxy && Clock::now() < deadline) turn();  // tunnels need this thread
  reactor_.ending = true;
}

// A peer that was named since this turn began may be connecting already.
Authenticator::Verdict Engine::judge(std::string_view key) {
  take_commands();
  spare_keys_.offer(key);
  using Verdict = Authenticator::Verdict;
  if (peers_.admits(key)) return Verdict::admitted;
  if (peers_.may_come_later(key)) return Verdict::later;
  return peers_.is_unknown_key(key) ? Verdict::unknown_key : Verdict::former_peer;
}

void Engine::take_commands() {
  reactor_.now = Clock::now();
  for (auto& command : queue_.commands()) carry_out(command);
}

void Engine::turn() {
  take_commands();
  collect_announced();
  busy_ = flush(Lane::control);
  busy_ = flush(Lane::stream) || busy_;
  busy_ = flush(Lane::bulk) || busy_;
  run_timers();
  reactor_.graveyard.clear();
  const bool may_sleep = !busy_ && reactor_.woken.empty() && queue_.may_sleep();
  reactor_.poller.turn(may_sleep ? sleep_ms() : 0);
  queue_.awake();
}

void Engine::carry_out(Command& command) {
  if (auto* set = std::get_if<SetPeers>(&command)) spare_keys_.set(std::move(set->peers));
  if (auto* cut = std::get_if<CutOff>(&command))
    peers_.cut_off(cut->peer, std::chrono::milliseconds(cut->for_how_long_ms));
  if (auto* redial = std::get_if<Redial>(&command)) peers_.redial(redial->peer);
  if (auto* keep = std::get_if<KeepStreamLane>(&command)) peers_.keep_stream_lane(keep->peer, keep->time);
  if (auto* capped = std::get_if<SetBandwidth>(&command)) reactor_.bandwidth.set(std::move(capped->caps));
  if (std::holds_alternative<Stop>(command)) stopping_ = true;
}

void Engine::collect_announced() {
  for (auto& outbox : queue_.announced()) reactor_.woken.push_back(std::move(outbox));
  for (auto& outbox : std::exchange(reactor_.woken, {}))
    if (const PeerLane* lane = peers_.owner_of(*outbox)) waiting_[index_of(lane->lane())].insert(std::move(outbox));
}

// True when more can be sent at once; what is blocked is tried again in a millisecond.
bool Engine::flush(Lane lane) {
  bool more = false;
  std::erase_if(waiting_[index_of(lane)], [&](const auto& outbox) {
    PeerLane* owner = peers_.owner_of(*outbox);
    const FlushResult result = owner ? owner->flush() : FlushResult::idle;
    more = more || result == FlushResult::more;
    return result == FlushResult::idle;
  });
  return more;
}

bool Engine::has_waiting() const {
  return std::ranges::any_of(waiting_, [](const auto& outboxes) { return !outboxes.empty(); });
}

void Engine::run_timers() {
  if (reactor_.now >= reactor_.deadline) {
    spare_keys_.tick();
    peers_.tick();
    reactor_.timers_changed = true;
  }
  if (std::exchange(reactor_.timers_changed, false))
    reactor_.deadline = std::min(peers_.deadline(), spare_keys_.deadline());
}

int Engine::sleep_ms() const {
  if (stopping_ || has_waiting()) return 1;
  if (reactor_.deadline == never) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(reactor_.deadline - reactor_.now).count();
  return static_cast<int>(std::clamp<long long>(left, 0, 60'000));
}

bool Engine::on_accepted(Lane lane, std::string_view user_id, const std::string& routing_id, Run run) {
  PeerLane* peer = peers_.admitted(user_id, lane);
  return peer && peer->on_accepted(routing_id, run);
}

void Engine::on_accepted_message(Lane lane, std::string_view user_id, std::string_view message) {
  if (PeerLane* peer = peers_.admitted(user_id, lane))
    peer->on_accepted_message(message);
  else
    ++reactor_.counters.frames_refused;
}

void Engine::on_accepted_lost(Lane lane, std::string_view user_id) {
  if (PeerLane* peer = peers_.admitted(user_id, lane)) peer->on_accepted_lost();
}

}  // namespace hansa::transport
