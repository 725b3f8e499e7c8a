#include "src/site/transport/authenticator.hpp"

#include <algorithm>
#include <cstring>

#include "messages/link_causes.hpp"
#include "src/site/transport/peers.hpp"

namespace hansa::transport {
namespace {

// version, request id, domain, address, identity, mechanism, credentials
constexpr std::size_t request_parts = 7;

std::string key_in(const std::vector<std::string>& request) {
  TransportKey key;
  if (request.size() != request_parts || request[5] != "CURVE" || request[6].size() != key.bytes.size()) return {};
  std::memcpy(key.bytes.data(), request[6].data(), key.bytes.size());
  return z85_of(key);
}

}  // namespace

Authenticator::Authenticator(Reactor& reactor, Judge judge)
    : reactor_(reactor), judge_(std::move(judge)), socket_(reactor.context, zmq::socket_type::rep) {
  socket_.set(zmq::sockopt::linger, 0);
  socket_.bind("inproc://zeromq.zap.01");
  fd_ = socket_.get(zmq::sockopt::fd);
  reactor_.poller.add(fd_, *this, Lane::control);
}

Authenticator::~Authenticator() {
  reactor_.poller.remove(fd_, *this);
}

bool Authenticator::serve() {
  std::vector<std::string> request;
  while (read_request(request)) answer(request);
  return false;
}

bool Authenticator::read_request(std::vector<std::string>& parts) {
  parts.clear();
  zmq::message_t part;
  do {
    if (!socket_.recv(part, zmq::recv_flags::dontwait)) return false;
    parts.push_back(part.to_string());
  } while (part.more());
  return true;
}

void Authenticator::answer(const std::vector<std::string>& request) {
  const std::string key = key_in(request);
  const auto verdict = key.empty() ? Verdict::unknown_key : judge_(key);
  const bool welcome = verdict == Verdict::admitted;
  const std::string id = request.size() > 1 ? request[1] : std::string();
  if (verdict == Verdict::unknown_key) report_unknown_key(request.size() > 3 ? request[3] : std::string("?"), key);
  const std::string refusal = verdict == Verdict::later ? std::to_string(zap_try_later) : "400";
  const std::array<std::string, 6> reply{
      "1.0", id, welcome ? "200" : refusal, welcome ? "OK" : "unknown key", welcome ? key : std::string(), ""};
  for (std::size_t i = 0; i < reply.size(); ++i)
    socket_.send(zmq::buffer(reply[i]), i + 1 < reply.size() ? zmq::send_flags::sndmore : zmq::send_flags::none);
}

// The log names a key once an hour. The handler hears of one refusal a second, so that they can't fill its mailbox.
void Authenticator::report_unknown_key(const std::string& address, const std::string& key) {
  constexpr std::size_t noticed_max = 1'024;
  if (noticed_.size() >= noticed_max || reactor_.now - noticed_since_ >= std::chrono::hours(1)) {
    noticed_.clear();
    noticed_since_ = reactor_.now;
  }
  if (noticed_.insert(key).second)
    reactor_.notice("refused a connection from " + address + ": its transport key " + key + " is no known peer's");
  if (reactor_.now < next_report_) return;
  next_report_ = reactor_.now + std::chrono::seconds(1);
  reactor_.handler.on_link_failure({}, {ReasonCode::link_key_unknown, {{"address", address}}});
}

}  // namespace hansa::transport
