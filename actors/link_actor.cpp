#include "actors/link_actor.hpp"

#include <algorithm>

#include "actors/failure.hpp"
#include "protocol/wire/urgency.hpp"
#include "src/base/log/log.hpp"
#include "src/site/store/payload_lookup.hpp"

namespace hansa {

LinkActor::LinkActor(caf::actor_config& config, SitePorts ports, std::shared_ptr<Addresses> addresses)
    : Actor(config), ports_(std::move(ports)), addresses_(std::move(addresses)) {
  set_exception_handler([](const std::exception_ptr& thrown) { return end_with("link", thrown); });
}

caf::behavior LinkActor::make_behavior() {
  return {
      [this](ToPeers& message) { to_peers(message); },
      [this](const FrameCame& message) { frame_came(message); },
      [this](const LinkUpOrDown& message) { link_changed(message); },
      [this](const GreetWith& message) { greet(message); },
      [this](const RepeatHello&) { repeat_hello(); },
      [this](LetIn& message) { ports_.transport->set_peers(std::move(message.roster)); },
      [this](const CutOffPeer& message) { cut_off(message.peer, cut_off_for_bad_frames); },
      [this](const RedialPeer& message) { ports_.transport->redial(message.peer); },
      [this](const LinkFailed& message) { addresses_->tell_first(Role::controller, message); },
      [this](const RestoreEnded&) {
        if (hello_) hello_->copied_from = {};
      },
  };
}

void LinkActor::greet(const GreetWith& message) {
  hello_ = message.hello;
  for (const auto& peer : up_) open(peer);
  for (const auto& [peer, frame] : std::exchange(early_, {})) frame_came(frame);
}

void LinkActor::link_changed(const LinkUpOrDown& message) {
  if (message.up) {
    up_.insert(message.peer);
    if (hello_) open(message.peer);
    return;
  }
  up_.erase(message.peer);
  unheard_.erase(message.peer);
  early_.erase(message.peer);
  session(message.peer).close();
  addresses_->tell_first(Role::controller, message);
}

Session& LinkActor::session(const SiteName& peer) {
  return sessions_.try_emplace(peer, ports_.protocol).first->second;
}

void LinkActor::open(const SiteName& peer) {
  ports_.transport->send(peer, Lane::control, session(peer).open(*hello_), Haste::urgent);
  unheard_.insert(peer);
  repeat_after_ = repeat_first;
  keep_repeating();
}

void LinkActor::keep_repeating() {
  if (unheard_.empty() || std::exchange(repeating_, true)) return;
  tell_self(RepeatHello{}, repeat_after_);
  repeat_after_ = std::min<Duration>(2 * repeat_after_, repeat_last);
}

void LinkActor::repeat_hello() {
  repeating_ = false;
  for (const auto& peer : unheard_) greet_again(peer);
  keep_repeating();
}

void LinkActor::greet_again(const SiteName& peer) {
  ports_.transport->send(peer, Lane::control, encode_frame(ports_.protocol.oldest, {Message{*hello_}}), Haste::urgent);
}

// A peer can lose a connection that stands here: it greets again, and drops what comes until it is greeted too.
void LinkActor::greet_back(const SiteName& peer) {
  if (hello_ && up_.contains(peer) && !unheard_.contains(peer) && may_answer(peer)) greet_again(peer);
}

// Two who take each other's answers for questions come to an end.
bool LinkActor::may_answer(const SiteName& peer) {
  constexpr int answers_max = 3;
  auto& answers = answers_[peer];
  const auto now = ports_.clock->now().instant;
  if (now - answers.since > std::chrono::seconds(2)) answers = {.since = now};
  return ++answers.count <= answers_max;
}

void LinkActor::to_peers(ToPeers& message) {
  using ByPeer = std::map<SiteName, std::vector<Message>>;
  ByPeer urgent, ordinary;
  for (auto& each : message.messages) {
    attach_payloads(*ports_.store, each.message);
    auto& by_peer = is_urgent(each.message) ? urgent : ordinary;
    by_peer[each.to].push_back(std::move(each.message));
  }
  for (auto& [peer, messages] : urgent) send(peer, std::move(messages), Haste::urgent);
  for (auto& [peer, messages] : ordinary) send(peer, std::move(messages), Haste::ordinary);
}

void LinkActor::send(const SiteName& peer, std::vector<Message> messages, Haste haste) {
  for (auto& frame : session(peer).seal(std::move(messages))) {
    ports_.transport->send(peer, Lane::control, std::move(frame), haste);
  }
}

void LinkActor::frame_came(const FrameCame& message) {
  if (!hello_) {
    early_.insert_or_assign(message.from, message);
    return;
  }
  const auto now = ports_.clock->now().instant;
  auto verdict = session(message.from).receive(now, message.frame);
  std::visit([&](auto& content) { heard(message, std::move(content)); }, verdict);
}

void LinkActor::heard(const FrameCame& frame, Deliver delivered) {
  const auto& from = frame.from;
  if (delivered.messages.empty()) return;
  const bool greeting = std::holds_alternative<Hello>(delivered.messages.front());
  if (greeting) greet_back(from);
  if (!greeting || delivered.messages.size() > 1) unheard_.erase(from);
  if (greeting) {
    log_event(LogSeverity::info, "peer_greeted",
              {{"peer", from.value}, {"protocol", std::to_string(*session(from).version())}});
    addresses_->tell_first(Role::controller, LinkUpOrDown{.peer = from, .up = true});
  }
  FromPeer message{.from = from, .messages = std::move(delivered.messages), .pass = frame.pass};
  if (frame.urgent) {
    addresses_->tell_first(Role::controller, std::move(message));
  } else {
    addresses_->tell(Role::controller, std::move(message));
  }
}

void LinkActor::heard(const FrameCame& frame, const Drop& dropped) {
  log_rarely("frame_dropped", frame.from, dropped.why);
}

void LinkActor::heard(const FrameCame& frame, const CutOff& verdict) {
  addresses_->tell_first(Role::controller,
                         LinkFailed{.peer = frame.from, .why = verdict.why, .cut_off_for = verdict.for_how_long});
  cut_off(frame.from, verdict.for_how_long);
}

void LinkActor::cut_off(const SiteName& peer, Duration for_how_long) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(for_how_long).count();
  ports_.transport->cut_off(peer, static_cast<std::uint32_t>(ms));
}

void LinkActor::log_rarely(const std::string& event, const SiteName& peer, const std::string& text) {
  const auto now = ports_.clock->now().instant;
  auto& last = logged_[event + peer.value];
  if (last != Instant{} && now - last < std::chrono::seconds(10)) return;
  last = now;
  log_event(LogSeverity::warn, event, {{"peer", peer.value}, {"text", text}});
}

}  // namespace hansa
