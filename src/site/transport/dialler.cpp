#include "src/site/transport/dialler.hpp"

#include "messages/link_causes.hpp"
#include "src/site/transport/envelope.hpp"

namespace hansa::transport {
namespace {

constexpr int endings = ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CLOSED | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
                        ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
constexpr int advances = ZMQ_EVENT_CONNECT_DELAYED | ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED;

// TCP repeats an unanswered request after this long. libzmq does not tell why a request failed, but a refusal comes
// sooner than this, and the word that a machine can't be found comes later.
constexpr auto first_retransmission = std::chrono::seconds(1);

const CurveKeys& keys_shown_to(const TransportKey& peer, const Reactor& reactor) {
  const auto other = reactor.dials_as.find(peer);
  return other != reactor.dials_as.end() ? other->second : reactor.keys;
}

}  // namespace

Dialler::Dialler(Reactor& reactor, Lane lane, const TransportKey& peer, const std::string& endpoint,
                 const std::string& address, DiallerEvents& events)
    : reactor_(reactor),
      lane_(lane),
      events_(events),
      socket_(make_dealer(reactor.context, lane, keys_shown_to(peer, reactor), peer, reactor.timing)),
      monitor_(reactor.context, socket_, endings | advances),
      fd_(socket_.get(zmq::sockopt::fd)),
      monitor_fd_(monitor_.fd()),
      endpoint_(endpoint),
      began_(reactor.now),
      greeted_by_(reactor.now + reactor.timing.handshake) {
  tunnel_ = connect_socket(reactor, socket_, lane, endpoint, address);
  reactor_.poller.add(fd_, *this, lane_);
  reactor_.poller.add(monitor_fd_, monitor_watch_, lane_);
}

Dialler::~Dialler() {
  close();
}

SendResult Dialler::send(zmq::message_t& message) {
  reactor_.poller.again(*this);
  return socket_.send(message, zmq::send_flags::dontwait) ? SendResult::sent : SendResult::full;
}

void Dialler::close() {
  if (closed_) return;
  closed_ = true;
  up_ = false;
  reactor_.poller.remove(fd_, *this);
  reactor_.poller.remove(monitor_fd_, monitor_watch_);
  monitor_.stop();
  if (reactor_.ending) socket_.set(zmq::sockopt::linger, static_cast<int>(reactor_.goodbye.count()));
  socket_.close();
}

bool Dialler::serve() {
  bool more = true;
  for (int i = 0; more && !closed_ && i < messages_per_turn(lane_); ++i) more = read_message();
  return more && !closed_;
}

// News first, then the messages that came in before them, then what the news mean.
bool Dialler::serve_monitor() {
  read_monitor();
  if (serve()) return true;
  if (!closed_ && broken_) fail();
  if (!closed_ && greeting_due_) greet();
  return !closed_ && greeting_due_;
}

bool Dialler::read_message() {
  zmq::message_t message;
  if (!socket_.recv(message, zmq::recv_flags::dontwait)) return false;
  if (message.more()) {
    skip_parts(socket_, message);
    take({});
  } else {
    take(message.to_string_view());
  }
  return true;
}

void Dialler::take(std::string_view message) {
  if (up_) return events_.on_dialled_message(message);
  const auto run = read_greeting(message, EnvelopeKind::welcome, lane_);
  if (!run) {
    ++reactor_.counters.frames_refused;
    is_answer_garbled_ = true;
    return fail();
  }
  up_ = true;
  reactor_.timers_changed = true;
  events_.on_dialled_up(*run);
}

void Dialler::read_monitor() {
  while (const auto event = monitor_.next()) {
    events_seen_ |= event->what;
    if (event->what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) is_put_off_ = event->value == zap_try_later;
    if (event->what == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) greeting_due_ = true;
    if (event->what & endings) broken_ = true;
  }
}

// The connection may be announced a moment before the socket has it: then it is tried again in the next turn.
void Dialler::greet() {
  (void)socket_.get(zmq::sockopt::events);
  zmq::message_t hello(make_greeting(EnvelopeKind::hello, lane_, reactor_.run));
  greeting_due_ = !socket_.send(hello, zmq::send_flags::dontwait);
  has_greeted_ = !greeting_due_;
}

bool Dialler::is_stale() const {
  const bool is_connected = tunnel_ ? tunnel_->failure().empty() : (events_seen_ & ZMQ_EVENT_CONNECTED) != 0;
  return !is_connected && reactor_.now - began_ >= first_retransmission;
}

Reason Dialler::failure() const {
  if (auto why = tunnel_ ? tunnel_->failure() : Reason(); !why.empty()) return why;
  return {failure_code(), {{"endpoint", endpoint_}}};
}

ReasonId Dialler::failure_code() const {
  const auto saw = [this](unsigned event) { return (events_seen_ & event) != 0; };
  if (!saw(ZMQ_EVENT_CONNECTED)) {
    if (!broken_ || is_stale()) return ReasonCode::link_no_answer;
    return saw(ZMQ_EVENT_CONNECT_DELAYED) ? ReasonCode::link_refused : ReasonCode::link_no_route;
  }
  if (is_answer_garbled_) return ReasonCode::link_not_hansa;
  if (saw(ZMQ_EVENT_HANDSHAKE_FAILED_AUTH))
    return is_put_off_ ? ReasonCode::link_put_off : ReasonCode::link_key_refused;
  if (!broken_ || reactor_.now >= greeted_by_) return ReasonCode::link_no_handshake;
  if (saw(ZMQ_EVENT_HANDSHAKE_SUCCEEDED)) return ReasonCode::link_wrong_port;
  // A CURVE server closes without a word when it can't decrypt the first message. Other bytes are a protocol error.
  return saw(ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL) ? ReasonCode::link_other_key : ReasonCode::link_not_hansa;
}

void Dialler::fail() {
  close();
  events_.on_dialled_lost();
}

}  // namespace hansa::transport
