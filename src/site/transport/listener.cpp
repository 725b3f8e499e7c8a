#include "src/site/transport/listener.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <optional>
#include <thread>

#include "src/base/os/small_segments.hpp"
#include "src/site/transport/envelope.hpp"
#include "src/site/transport/names.hpp"

namespace hansa::transport {
namespace {

constexpr int listener_events = ZMQ_EVENT_LISTENING | ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED;

int descriptor_of(zmq::message_t& message) {
  return zmq_msg_get(message.handle(), ZMQ_SRCFD);
}

// libzmq binds to addresses, to names of network interfaces and to *, but to no host name.
std::string address_to_bind(const std::string& endpoint) {
  if (is_numeric(endpoint) || endpoint.find('*') != std::string::npos) return endpoint;
  const auto addresses = addresses_of(endpoint);
  return addresses.empty() ? endpoint : addresses.front();
}

std::string bind_problem(int error) {
  if (error == EADDRINUSE) return "another process has this port; stop it or choose another port";
  if (error == EADDRNOTAVAIL) return "this machine does not have that address; use one of its own or tcp://*:PORT";
  if (error == EACCES) return "this user may not use that port; choose one above 1023";
  return std::string(zmq_strerror(error)) + "; an endpoint looks like tcp://192.0.2.1:7700";
}

}  // namespace

Listener::Listener(Reactor& reactor, Lane lane, ListenerEvents& events)
    : reactor_(reactor),
      lane_(lane),
      events_(events),
      socket_(make_router(reactor.context, lane, reactor.keys, reactor.timing)),
      monitor_(reactor.context, socket_, listener_events),
      fd_(socket_.get(zmq::sockopt::fd)),
      monitor_fd_(monitor_.fd()) {
  reactor_.poller.add(fd_, *this, lane_);
  reactor_.poller.add(monitor_fd_, monitor_watch_, lane_);
}

Listener::~Listener() {
  reactor_.poller.remove(fd_, *this);
  reactor_.poller.remove(monitor_fd_, monitor_watch_);
  if (reactor_.ending) socket_.set(zmq::sockopt::linger, static_cast<int>(reactor_.goodbye.count()));
}

Status Listener::bind(const std::string& endpoint) {
  const auto address = is_tcp_endpoint(endpoint) ? address_to_bind(endpoint) : std::string();
  socket_.set(zmq::sockopt::ipv6, address.find('[') != std::string::npos);
  const int failed = address.empty() ? (errno = EINVAL) : zmq_bind(socket_.handle(), address.c_str());
  if (failed) {
    const int error = zmq_errno();
    return usage_error("cannot listen on " + endpoint + " (" + to_word(lane_) + " lane): " + bind_problem(error));
  }
  endpoints_.push_back(socket_.get(zmq::sockopt::last_endpoint));
  return success();
}

// libzmq reads the keys when it binds, and frees a port a moment after it is told to.
Status Listener::take_new_keys() {
  constexpr int tries_max = 1'000;
  socket_.set(zmq::sockopt::curve_secretkey, zmq::buffer(reactor_.keys.secret));
  socket_.set(zmq::sockopt::curve_publickey, zmq::buffer(reactor_.keys.own.bytes));
  read_monitor();
  open_.clear();
  reactor_.poller.again(*this);
  for (const auto& endpoint : endpoints_) {
    zmq_unbind(socket_.handle(), endpoint.c_str());
    for (int tries = 0; zmq_bind(socket_.handle(), endpoint.c_str()) != 0; ++tries) {
      if (tries == tries_max) return internal_error("cannot listen on " + endpoint + ": " + bind_problem(zmq_errno()));
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
  }
  return success();
}

SendResult Listener::send(const std::string& routing_id, zmq::message_t& message) {
  reactor_.poller.again(*this);
  if (zmq_send(socket_.handle(), routing_id.data(), routing_id.size(), ZMQ_DONTWAIT | ZMQ_SNDMORE) < 0)
    return zmq_errno() == EAGAIN ? SendResult::full : SendResult::gone;
  return zmq_msg_send(message.handle(), socket_.handle(), ZMQ_DONTWAIT) < 0 ? SendResult::gone : SendResult::sent;
}

// The descriptor is still that connection's: libzmq tells us of an end before it closes the descriptor, and we have
// just read everything that it told.
void Listener::cut(const std::string& routing_id) {
  const auto it = connections_.find(routing_id);
  if (it == connections_.end()) return;
  const int fd = it->second.fd;
  connections_.erase(it);
  read_monitor();
  if (open_.contains(fd) && !reactor_.ending) shutdown(fd, SHUT_RDWR);
}

bool Listener::serve() {
  const auto broken = std::exchange(broken_, {});
  bool more = true;
  for (int i = 0; more && i < messages_per_turn(lane_); ++i) more = read_message();
  if (more)
    broken_.insert(broken_.end(), broken.begin(), broken.end());
  else
    forget(broken);
  return more;
}

// News first, then the messages that came in before them, then what the news mean.
bool Listener::serve_monitor() {
  read_monitor();
  reactor_.poller.again(*this);
  return false;
}

bool Listener::read_message() {
  zmq::message_t routing_id, message;
  if (!socket_.recv(routing_id, zmq::recv_flags::dontwait)) return false;
  if (!routing_id.more() || !socket_.recv(message, zmq::recv_flags::dontwait)) return true;
  if (message.more()) {
    skip_parts(socket_, message);
    message.rebuild();
  }
  take(routing_id.to_string_view(), message);
  return true;
}

void Listener::take(std::string_view routing_id, zmq::message_t& message) {
  if (const auto run = read_greeting(message.to_string_view(), EnvelopeKind::hello, lane_))
    return greeted(routing_id, message, lane_, *run);
  if (const auto run = read_greeting(message.to_string_view(), EnvelopeKind::hello, Lane::stream);
      run && lane_ == Lane::bulk)
    return greeted(routing_id, message, Lane::stream, *run);
  const auto it = connections_.find(routing_id);
  if (it == connections_.end()) return refuse(message);
  const std::string user_id = it->second.user_id;  // the connection may be cut while its message is handled
  if (property_of(message, "User-Id") != user_id && message.size() > 0) return refuse(message);
  events_.on_accepted_message(it->second.lane, user_id, message.to_string_view());
}

void Listener::greeted(std::string_view routing_id, zmq::message_t& message, Lane lane, Run run) {
  if (connections_.contains(routing_id)) return;
  read_monitor();  // a connection that ended meanwhile must not be taken for a live one
  const int fd = descriptor_of(message);
  if (!open_.contains(fd)) return;
  const std::string id(routing_id), user_id(property_of(message, "User-Id"));
  connections_[id] = {user_id, fd, lane};
  open_[fd] = true;
  if (!events_.on_accepted(lane, user_id, id, run)) return cut(id);
  zmq::message_t welcome(make_greeting(EnvelopeKind::welcome, lane, reactor_.run));
  if (send(id, welcome) != SendResult::sent) shutdown(fd, SHUT_RDWR);
}

// What a connection sent before it was cut may be read long after: its descriptor may be another connection's by now.
void Listener::refuse(zmq::message_t& message) {
  ++reactor_.counters.frames_refused;
  reactor_.notice("refused a message to the " + to_word(lane_) + " lane from " +
                  std::string(property_of(message, "Peer-Address")) + ": it did not come after a greeting of its peer");
  const int fd = descriptor_of(message);
  read_monitor();
  const auto opened = open_.find(fd);
  if (opened != open_.end() && !opened->second) shutdown(fd, SHUT_RDWR);
}

void Listener::read_monitor() {
  while (const auto event = monitor_.next()) {
    const int fd = static_cast<int>(event->value);
    if (event->what == ZMQ_EVENT_LISTENING && lane_ == Lane::control) accept_small_segments(fd);  // W6c
    if (event->what == ZMQ_EVENT_ACCEPTED) open_[fd] = false;
    if (event->what == ZMQ_EVENT_DISCONNECTED) connection_ended(fd);
  }
}

void Listener::refused_handshake() {
  ++reactor_.counters.handshakes_refused;
  if (reactor_.now < next_remark_) return;
  next_remark_ = reactor_.now + std::chrono::minutes(10);  // a peer that is refused dials again every few seconds
  reactor_.remark(to_word(lane_) + " connection closed during the handshake (duplicate, or not a Hansa site)");
}

void Listener::connection_ended(int fd) {
  const auto opened = open_.find(fd);
  if (opened == open_.end()) return;
  if (!opened->second) refused_handshake();
  open_.erase(opened);
  const auto it =
      std::find_if(connections_.begin(), connections_.end(), [&](const auto& entry) { return entry.second.fd == fd; });
  if (it == connections_.end()) return;
  it->second.fd = -1;
  broken_.push_back(it->first);
}

void Listener::forget(const std::vector<std::string>& routing_ids) {
  for (const auto& routing_id : routing_ids) {
    const auto it = connections_.find(routing_id);
    if (it == connections_.end()) continue;
    const Connection lost = it->second;
    connections_.erase(it);
    events_.on_accepted_lost(lost.lane, lost.user_id);
  }
}

}  // namespace hansa::transport
