#include "src/gateway/jobs/stream_socket.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>
#include <poll.h>

#include <boost/asio/write.hpp>

#include "messages/streams.hpp"
#include "src/api/json/json_job.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::gateway {

static std::string websocket_accept(std::string_view key) {
  const auto text = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  unsigned char hash[SHA_DIGEST_LENGTH], encoded[32];
  ::SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash);
  return {encoded, encoded + ::EVP_EncodeBlock(encoded, hash, sizeof hash)};
}

Result<Fd> open_job_stream(const GatewayOptions& options, const Caller& caller, const std::string& job) {
  const auto name = read_job_name(job, options.site);
  if (!name) return name.error();
  if (options.streams == nullptr) return refusal({ReasonCode::stream_host_unable, {{"detail", options.site.value}}});
  return options.streams->open(caller, *name);
}

std::string authorization_in_protocols(std::string_view protocols) {
  constexpr std::string_view mark = "bearer.";
  const auto at = protocols.find(mark);
  if (at == std::string_view::npos) return {};
  std::string authorization = "Bearer ";
  for (auto digits = protocols.substr(at + mark.size()); digits.size() >= 2; digits.remove_prefix(2)) {
    unsigned char byte = 0;
    if (std::from_chars(digits.data(), digits.data() + 2, byte, 16).ptr != digits.data() + 2) break;
    authorization += static_cast<char>(byte);
  }
  return authorization;
}

// session.cpp handles WebSocket upgrades itself. This route gets the other requests, and tells if a stream is allowed.
void open_stream(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  const auto allowed = context.streams == nullptr ? success() : context.streams->may_open(request.caller, *job);
  respond(problem(allowed ? usage_error(ReasonCode::stream_needs_websocket) : allowed.error()));
}

StreamSocket::StreamSocket(GatewayServer::Socket client, Fd stream, std::function<void()> on_closed)
    : client_(std::move(client)), stream_(client_.get_executor()), on_closed_(std::move(on_closed)) {
  boost::system::error_code error;
  stream_.assign({AF_UNIX, 0}, stream.get(), error);
  if (!error) stream.release();
}

void StreamSocket::start(std::string_view key, bool names_protocol, std::string_view early) {
  send("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: " +
       websocket_accept(key) + (names_protocol ? "\r\nSec-WebSocket-Protocol: hansa" : "") + "\r\n\r\n");
  take_from_client(early);
}

void StreamSocket::read_client() {
  client_.async_read_some(boost::asio::buffer(from_client_),
                          [self = shared_from_this()](boost::system::error_code error, std::size_t size) {
                            error ? self->close() : self->take_from_client({self->from_client_.data(), size});
                          });
}

// Keep reading after the stream's end: closing with unread bytes sends a TCP reset, which can lose the exit code.
void StreamSocket::take_from_client(std::string_view bytes) {
  using streams::Opcode;
  heard_ = std::chrono::steady_clock::now();
  if (!messages_.is_broken()) messages_.add(bytes);
  while (const auto message = messages_.next()) {
    if (message->opcode == Opcode::close) return end(), close();
    if (!stream_.is_open()) continue;
    if (message->opcode == Opcode::binary) to_stream_ += frame_of(message->frame().kind, message->frame().payload);
    if (message->opcode == Opcode::ping && unsent_.size() < streams::payload_bytes_max)
      send(websocket_message(streams::Sender::server, Opcode::pong, message->payload));
  }
  if (messages_.is_broken()) fail(ReasonCode::stream_malformed);
  if (to_stream_.empty()) return read_client();
  boost::asio::async_write(stream_, boost::asio::buffer(to_stream_),
                           [self = shared_from_this()](boost::system::error_code, std::size_t) {
                             self->to_stream_.clear();
                             self->heard_ = std::chrono::steady_clock::now();
                             self->read_client();
                           });
}

void StreamSocket::read_stream() {
  if (!stream_.is_open() || std::exchange(reads_stream_, true)) return;
  stream_.async_read_some(boost::asio::buffer(from_stream_), [self = shared_from_this()](
                                                                 boost::system::error_code error, std::size_t size) {
    self->reads_stream_ = false;
    error ? self->fail(ReasonCode::stream_broken) : self->take_from_stream({self->from_stream_.data(), size});
  });
}

void StreamSocket::take_from_stream(std::string_view bytes) {
  std::string_view rest = incomplete_.append(bytes);
  while (const auto frame = stream_.is_open() ? streams::take_frame(rest) : std::nullopt) {
    unsent_ += websocket_message(streams::Sender::server, *frame);
    if (frame->is_last()) end();
  }
  incomplete_.erase(0, incomplete_.size() - rest.size());
  send({});
}

void StreamSocket::send(std::string_view bytes) {
  unsent_ += bytes;
  if (!sending_.empty()) return;
  if (unsent_.empty()) return read_stream();
  sending_.swap(unsent_);
  boost::asio::async_write(client_, boost::asio::buffer(sending_),
                           [self = shared_from_this()](boost::system::error_code error, std::size_t) {
                             self->sending_.clear();
                             error ? self->close() : self->send({});
                           });
}

void StreamSocket::fail(ReasonId why) {
  if (!stream_.is_open()) return;
  unsent_ += websocket_message(streams::Sender::server, {streams::FrameKind::failed, streams::failure_text(why)});
  end();
}

void StreamSocket::end() {
  constexpr std::string_view normal_closure = "\x03\xe8";
  if (!stream_.is_open()) return;
  boost::system::error_code ignored;
  stream_.close(ignored);
  send(websocket_message(streams::Sender::server, streams::Opcode::close, normal_closure));
}

// While the job takes no input, the client is not read and seems silent. So poll for its hang-up instead of timing out.
void StreamSocket::sweep(Time now) {
  pollfd hangup{.fd = client_.native_handle(), .events = POLLRDHUP, .revents = 0};
  if (to_stream_.empty() ? now - heard_ > streams::websocket_silence_max : ::poll(&hangup, 1, 0) > 0) return close();
  if (now - pinged_ < streams::websocket_beat || !sending_.empty() || !stream_.is_open()) return;
  pinged_ = now;
  send(websocket_message(streams::Sender::server, streams::Opcode::ping));
}

void StreamSocket::close() {
  boost::system::error_code ignored;
  stream_.close(ignored);
  client_.close(ignored);
  if (on_closed_) std::exchange(on_closed_, {})();
}

}  // namespace hansa::gateway
