#include "src/gateway/apps/proxy_session.hpp"

#include <boost/asio/write.hpp>
#include <charconv>

#include "hansa/types/letter_case.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t proxy_piece_bytes = 32u << 10;
constexpr auto proxy_silence_max = std::chrono::minutes(15);  // a language model may take long to begin its answer

std::string as_chunk(const std::string& bytes) {
  char size[16];
  return std::string(size, std::to_chars(size, size + sizeof size, bytes.size(), 16).ptr) + "\r\n" + bytes + "\r\n";
}

}  // namespace

void ProxySession::answer(HttpResponse response) {
  response.headers += "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n";
  from_job_ = response_head(response, false) + (request.method == "HEAD" ? "" : response.body);
  if (!job_.is_open()) read_client();
  write(socket, from_job_, &ProxySession::linger);
}

void ProxySession::close() {
  Code ignored;
  socket.close(ignored);
  job_.close(ignored);
  server_.forget(id);
}

void ProxySession::sweep(Time now) {
  if (now > ends_ || (!is_websocket_ && now > last_byte_ + proxy_silence_max)) return close();
  if (!job_.is_open() || now < checked_ + std::chrono::seconds(3)) return;
  checked_ = now;
  if (!is_still_allowed()) close();
}

void ProxySession::pass_on(PortStream stream, const std::string& head) {
  Code ignored;
  job_.assign({AF_UNIX, 0}, stream.socket.release(), ignored);
  was_closed_by_job_ = std::move(stream.was_closed_by_job);
  received.resize(request_body_.take(received));
  received.insert(0, head);
  write(job_, received, &ProxySession::read_client);
  if (request.is_old || in_lower_case(std::string(request.field("expect"))) != "100-continue") return read_head();
  from_job_ = "HTTP/1.1 100 Continue\r\n\r\n";
  write(socket, from_job_, &ProxySession::read_head);
}

void ProxySession::read(GatewayServer::Socket& from, std::string& bytes, Step next, Step at_end) {
  const auto kept = bytes.size();
  bytes.resize(kept + proxy_piece_bytes);
  from.async_read_some(boost::asio::buffer(bytes) + kept,
                       [own = self(), &bytes, kept, next, at_end](Code error, std::size_t count) {
                         bytes.resize(kept + count);
                         own->go_on(error ? at_end : next);
                       });
}

// A failed write to the job is ignored: the job may have answered without reading the whole request.
void ProxySession::write(GatewayServer::Socket& to, std::string& bytes, Step next) {
  boost::asio::async_write(to, boost::asio::buffer(bytes), [own = self(), &to, next](Code error, std::size_t) {
    own->go_on(error && &to == &own->socket ? &ProxySession::close : next);
  });
}

void ProxySession::go_on(Step step) {
  last_byte_ = Time::clock::now();
  if (socket.is_open()) (this->*step)();
}

void ProxySession::read_client() {
  received.clear();
  read(socket, received, &ProxySession::write_job, &ProxySession::close);
}

// Bytes after the end of the request are dropped: a second request would reach the job unfiltered, with the key in it.
void ProxySession::write_job() {
  if (!is_websocket_) received.resize(request_body_.take(received));
  write(job_, received, &ProxySession::read_client);
}

void ProxySession::read_head() {
  from_job_.clear();
  take_head();
}

// Interim (1xx) responses are dropped. If one were passed on, the final head would follow it unfiltered.
void ProxySession::take_head() {
  for (auto end = from_job_.find("\r\n\r\n"); end != std::string::npos; end = from_job_.find("\r\n\r\n")) {
    auto response = response_for_client(std::string_view(from_job_).substr(0, end + 4));
    if (!response) return refuse_response();
    from_job_.erase(0, end + 4);
    is_websocket_ = response->status == 101 && request.wants_websocket();
    if (response->status >= 200 || is_websocket_) return begin_response(std::move(*response));
  }
  if (from_job_.size() > app_head_bytes_max) return refuse_response();
  read(job_, from_job_, &ProxySession::take_head, &ProxySession::refuse_response);
}

void ProxySession::begin_response(AppResponse response) {
  response_body_ = request.method == "HEAD" ? BodyEnd::after(0) : response.body;
  adds_chunks_ = !response_body_.is_marked() && !is_websocket_ && !request.is_old;
  if (adds_chunks_) response.head.insert(response.head.size() - 2, "Transfer-Encoding: chunked\r\n");
  send_piece(response.head);
}

void ProxySession::read_job() {
  from_job_.clear();
  read(job_, from_job_, &ProxySession::write_client, &ProxySession::end_with_job);
}

void ProxySession::send_piece(const std::string& head) {
  from_job_.resize(response_body_.take(from_job_));
  if (adds_chunks_ && !from_job_.empty()) from_job_ = as_chunk(from_job_);
  from_job_.insert(0, head);
  if (response_body_.is_reached()) on_response_end(true);
  write(socket, from_job_, response_body_.is_reached() ? &ProxySession::linger : &ProxySession::read_job);
}

// An HTTP/1.0 client gets no chunks, so only a TCP reset can tell it that the response is truncated.
void ProxySession::end_with_job() {
  const bool is_whole = !response_body_.is_marked() && *was_closed_by_job_;
  on_response_end(is_whole);
  if (!is_whole && request.is_old) {
    Code ignored;
    socket.set_option(boost::asio::socket_base::linger(true, 0), ignored);
    return close();
  }
  from_job_ = is_whole && adds_chunks_ ? as_chunk("") : "";
  write(socket, from_job_, &ProxySession::linger);
}

// Waits 2 s before closing: a close with unread input sends a TCP reset, which can discard the response at the client.
void ProxySession::linger() {
  Code ignored;
  socket.shutdown(boost::asio::socket_base::shutdown_send, ignored);
  job_.close(ignored);
  ends_ = last_byte_ + std::chrono::seconds(2);
}

}  // namespace hansa::gateway
