// The only file that compiles Boost.Beast, which parses what comes in; responses are written by hand.
#include "src/gateway/session.hpp"

#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>

#include "messages/access.hpp"
#include "messages/gateway.hpp"
#include "messages/limits.hpp"
#include "messages/requests.hpp"
#include "messages/services.hpp"
#include "messages/streams.hpp"
#include "src/gateway/apps/app_session.hpp"
#include "src/gateway/http/browsers.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/http/visitor_address.hpp"
#include "src/gateway/jobs/stream_socket.hpp"
#include "src/gateway/routing/rights.hpp"
#include "src/gateway/serving/service_session.hpp"
#include "src/platform/services/service_access.hpp"

namespace hansa::gateway {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::system::error_code;
using std::chrono::steady_clock;

std::string_view view(boost::beast::string_view text) {
  return {text.data(), text.size()};
}

constexpr std::size_t buffer_bytes_kept = 64u << 10;
constexpr std::size_t linger_bytes_max = 8u << 20;
constexpr auto linger_max = std::chrono::seconds(2);
constexpr std::string_view stream_head =
    "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-store\r\nX-Accel-Buffering: no\r\n"
    "Connection: close\r\n\r\n";

class HttpSession final : public Session {
 public:
  HttpSession(GatewayServer& server, GatewayServer::SessionId id, GatewayServer::Socket socket, Caller caller,
              bool needs_token, ConnectionSlot slot)
      : server_(server),
        id_(id),
        socket_(std::move(socket)),
        slot_(std::move(slot)),
        caller_(std::move(caller)),
        needs_token_(needs_token) {}

  void start() override { read_header(); }
  void answer(HttpResponse response) override;
  void tell_news() override;
  void beat() override;
  void close() override;
  void sweep(Time now) override;

 private:
  enum class Phase { idle, header, body, answering, writing, streaming, lingering, closed };

  std::shared_ptr<HttpSession> self() { return std::static_pointer_cast<HttpSession>(shared_from_this()); }
  void enter(Phase phase, steady_clock::duration for_at_most);
  steady_clock::duration allowance(std::size_t bytes) const;

  void read_header();
  void on_header(error_code error);
  std::string_view header_value(http::field name) const { return view(parser_->get()[name]); }
  std::string authorization_in_websocket() const;
  std::optional<HttpResponse> check_access();
  std::optional<HttpResponse> check_person_again();
  std::string address_of_visitor() const;
  void choose_route();
  void pass_to(std::shared_ptr<Session> (*make_next)(GatewayServer&, AppConnection));
  std::optional<HttpResponse> take_shares(std::size_t body_bytes);
  bool reserve_for(const HttpResponse& response);
  void continue_then_read_body();
  void read_body();
  void on_body(error_code error);
  void dispatch();
  void refuse(HttpResponse response);
  void on_malformed(error_code error);
  void write(HttpResponse response);
  void send(std::string head, std::string body);
  void on_written(error_code error);
  void begin_stream();
  bool asks_for_websocket() const;
  void begin_websocket();
  std::optional<EventPlace> wanted_place() const;
  void write_stream(std::string text);
  void watch_for_hangup();
  void linger();
  void drain();

  GatewayServer& server_;
  const GatewayServer::SessionId id_;
  GatewayServer::Socket socket_;
  const ConnectionSlot slot_;
  const Caller caller_;
  bool needs_token_;
  bool is_relayed_ = false;  // by hansa web: whoever reaches its port speaks here
  Phase phase_ = Phase::idle;
  Time deadline_{};

  boost::beast::flat_buffer buffer_{2 * buffer_bytes_kept};  // the parser sets no limit to the header of a chunk
  std::optional<http::request_parser<http::string_body>> parser_;
  RouteMatch match_;
  HttpRequest request_;
  ShareHolder holder_;         // of the request
  bool is_of_person_ = false;  // of the platform
  std::size_t reserved_bytes_ = 0;
  Share memory_;  // of the body, or of a large answer
  bool keep_ = true;
  bool head_only_ = false;

  std::string head_;
  std::string body_;
  std::uint64_t further_bytes_ = 0;  // of a long body
  std::function<void(Respond)> more_;

  std::shared_ptr<StreamSocket> websocket_;  // it has taken the connection

  EventPlace place_;  // of a stream: told up to here
  std::string events_text_;
  bool writing_events_ = false;
  std::array<char, 4'096> drained_{};
  std::size_t drained_bytes_ = 0;
};

// --- Deadlines ------------------------------------------------------------------------------------------------------

void HttpSession::enter(Phase phase, steady_clock::duration for_at_most) {
  phase_ = phase;
  deadline_ = steady_clock::now() + for_at_most;
}

steady_clock::duration HttpSession::allowance(std::size_t bytes) const {
  const auto& limits = server_.options().limits;
  return limits.body_max + std::chrono::milliseconds(bytes * 1'000 / limits.body_bytes_per_s_min);
}

void HttpSession::sweep(Time now) {
  if (const auto websocket = websocket_) {
    if (check_access()) websocket->fail(ReasonCode::stream_access_ended);
    return websocket->sweep(now);
  }
  if (phase_ == Phase::idle && parser_ && (parser_->got_some() || buffer_.size() > 0)) {
    enter(Phase::header, server_.options().limits.header_max);
  }
  if (now < deadline_) return;
  if (phase_ == Phase::answering) {
    keep_ = false;
    return answer(problem(503, "unreachable", ReasonCode::site_silent));
  }
  if (phase_ == Phase::streaming && !writing_events_) return;
  if (phase_ != Phase::lingering && phase_ != Phase::idle) server_.count_refusal();
  close();
}

void HttpSession::close() {
  if (phase_ == Phase::closed) return;
  if (phase_ == Phase::streaming) server_.leave_stream(id_);
  phase_ = Phase::closed;
  if (websocket_) std::exchange(websocket_, {})->close();
  memory_.reset();
  error_code ignored;
  socket_.close(ignored);
  server_.forget(id_);
}

// --- Reading --------------------------------------------------------------------------------------------------------

void HttpSession::read_header() {
  if (phase_ == Phase::closed) return;
  parser_.emplace();
  parser_->header_limit(static_cast<std::uint32_t>(server_.options().limits.header_bytes_max));
  parser_->body_limit(UINT64_MAX);  // a route has its own limit, and a body for a job or a service has none
  if (buffer_.size() == 0 && buffer_.capacity() > buffer_bytes_kept) buffer_.shrink_to_fit();
  enter(Phase::idle, server_.options().limits.idle_max);
  http::async_read_header(socket_, buffer_, *parser_,
                          [self = self()](error_code error, std::size_t) { self->on_header(error); });
}

void HttpSession::on_header(error_code error) {
  if (phase_ == Phase::closed) return;
  if (error) return on_malformed(error);
  server_.count_request();
  const auto& header = parser_->get();
  keep_ = parser_->keep_alive();
  head_only_ = header.method() == http::verb::head;
  request_ = HttpRequest{.method = std::string(view(header.method_string())), .caller = caller_};
  if (header.version() >= 11 && header.count(http::field::host) != 1) {
    return refuse(
        problem(400, "usage", {ReasonCode::host_header_needed, {{"count", header.count(http::field::host)}}}));
  }
  if (!server_.apps().label_in(header_value(http::field::host)).empty()) return pass_to(make_app_session);
  if (view(header.target()).starts_with(service_paths) && server_.options().platform.services != nullptr)
    return pass_to(make_service_session);
  if (!parse_target(view(header.target()), request_)) {
    return refuse(problem(400, "usage", ReasonCode::address_malformed));
  }
  match_ = find_route(request_.method, request_.path);
  choose_route();
}

void HttpSession::pass_to(std::shared_ptr<Session> (*make_next)(GatewayServer&, AppConnection)) {
  const auto& header = parser_->get();
  AppRequest request{request_.method, std::string(view(header.target())), header.version() < 11};
  for (const auto& field : header) request.fields.emplace_back(view(field.name_string()), view(field.value()));
  if (!request.has_known_framing()) return refuse(problem(400, "usage", ReasonCode::transfer_encoding_unknown));
  std::string received(static_cast<const char*>(buffer_.data().data()), buffer_.size());
  phase_ = Phase::closed;
  server_.replace(id_, make_next(server_, {id_, std::move(socket_), slot_, std::move(request), std::move(received)}));
}

std::string HttpSession::authorization_in_websocket() const {
  if (match_.route->run != open_stream) return {};
  return authorization_in_protocols(header_value(http::field::sec_websocket_protocol));
}

// Nothing when the request may go on; its caller is known then.
std::optional<HttpResponse> HttpSession::check_access() {
  if (!needs_token_) return server_.authorize(request_.caller, match_);
  const auto& route = *match_.route;
  const auto& options = server_.options();
  // A foreign page has no token, and no certificate for its name.
  const bool checks_host =
      is_relayed_ || (is_public(route) && options.tls_certificate.empty() && !options.http_hosts.empty());
  if (const auto host = header_value(http::field::host); checks_host && !is_known_host(host, options.http_hosts))
    return problem(421, "refused", {ReasonCode::host_unknown, {{"host", host.substr(0, host.find(':'))}}});
  if (is_public(route) && !(route.run == get_metrics && options.page.faces_public)) return std::nullopt;
  const auto of_browser = authorization_in_websocket();
  const auto authorization = of_browser.empty() ? header_value(http::field::authorization) : of_browser;
  auto caller = server_.authenticate(authorization, route);
  // Not 401, after which the page would forget a session that is still valid.
  if (!caller && caller.error().kind == ErrorKind::internal) return problem(caller.error());
  if (!caller) return problem(401, "refused", reason_of(caller.error()));
  request_.caller = std::move(*caller);
  request_.authorization = authorization;
  if (const auto token = bearer_token(authorization); SignIns::is_session(token)) request_.session = token;
  return server_.authorize(request_.caller, match_);
}

// A removal also ends what is under way: uploads, long polls, downloads and streams.
std::optional<HttpResponse> HttpSession::check_person_again() {
  return is_of_person_ ? check_access() : std::nullopt;
}

// Some proxies add a header line of their own, and others append to the last one.
std::string HttpSession::address_of_visitor() const {
  std::string forwarded;
  const auto [first, last] = parser_->get().equal_range("X-Forwarded-For");
  for (auto line = first; line != last; ++line) forwarded.append(",").append(view(line->value()));
  return visitor_address(slot_->peer, forwarded, server_.options().trusted_proxies);
}

void HttpSession::choose_route() {
  const auto& header = parser_->get();
  if (!match_.route) return refuse(std::move(match_.otherwise));
  if (auto refused = check_access()) return refuse(std::move(*refused));
  is_of_person_ = is_platform_user(request_.caller.user) && match_.route->run != begin_session;  // a code works once
  if (is_public(*match_.route)) request_.address = address_of_visitor();
  const auto length = parser_->content_length().value_or(parser_->chunked() ? match_.route->body_bytes_max : 0);
  if (length > match_.route->body_bytes_max) {
    return refuse(problem(413, "usage", {ReasonCode::body_too_large, {{"most", match_.route->body_bytes_max}}}));
  }
  if (auto refused = take_shares(length)) return refuse(std::move(*refused));
  parser_->body_limit(match_.route->body_bytes_max);
  request_.content_type = view(header[http::field::content_type]);
  request_.idempotency_key = view(header["Idempotency-Key"]);
  request_.last_event_id = view(header["Last-Event-ID"]);
  const bool waits = boost::beast::iequals(header[http::field::expect], "100-continue");
  if (waits && !parser_->is_done()) return continue_then_read_body();
  read_body();
}

// Nothing when the caller has room for this connection and this body.
std::optional<HttpResponse> HttpSession::take_shares(std::size_t body_bytes) {
  holder_ = holder_of_request(request_);
  if (!is_public(*match_.route) && !slot_->charge_to(holder_)) {
    keep_ = false;
    return too_many_at_once(503, "connections");
  }
  reserved_bytes_ = body_bytes;
  if (body_bytes == 0) return std::nullopt;
  memory_ = server_.reserve_body(holder_, body_bytes);
  return memory_ ? std::nullopt : std::optional(too_many_at_once(429, "uploads"));
}

void HttpSession::continue_then_read_body() {
  static constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";
  enter(Phase::body, server_.options().limits.body_max);
  asio::async_write(socket_, asio::buffer(go_on), [self = self()](error_code error, std::size_t) {
    if (error) return self->close();
    self->read_body();
  });
}

void HttpSession::read_body() {
  if (parser_->is_done()) return on_body({});
  enter(Phase::body, allowance(reserved_bytes_));
  // Beast reads as much at once as the buffer has room for, else 512 bytes.
  buffer_.reserve(std::min(std::max(reserved_bytes_, buffer_.size()), buffer_bytes_kept));
  http::async_read(socket_, buffer_, *parser_,
                   [self = self()](error_code error, std::size_t) { self->on_body(error); });
}

void HttpSession::on_body(error_code error) {
  if (phase_ == Phase::closed) return;
  if (error) return on_malformed(error);
  if (auto refused = reserved_bytes_ > 0 ? check_person_again() : std::nullopt) return refuse(std::move(*refused));
  request_.body = std::move(parser_->get().body());
  dispatch();
}

void HttpSession::dispatch() {
  if (match_.route->runs == Runs::as_stream) return begin_stream();
  if (match_.route->run == open_stream && asks_for_websocket()) return begin_websocket();
  if (match_.route->run == begin_relay) needs_token_ = is_relayed_ = true;
  enter(Phase::answering, server_.options().limits.answer_max);
  request_.caller.asks_alone = server_.asks_again(id_);
  server_.routes().run(match_, std::move(request_), memory_, server_.responder(id_));
}

void HttpSession::on_malformed(error_code error) {
  const bool ended = error == http::error::end_of_stream || error == asio::error::eof ||
                     error == http::error::partial_message || error.category() == asio::error::get_system_category();
  if (ended) return close();
  if (error == http::error::header_limit) {
    return refuse(problem(431, "usage", ReasonCode::headers_too_large));
  }
  if (error == http::error::body_limit) {
    const auto most = match_.route ? match_.route->body_bytes_max : bulk_body_bytes_max;
    return refuse(problem(413, "usage", {ReasonCode::body_too_large, {{"most", most}}}));
  }
  refuse(problem(400, "usage", {ReasonCode::http_malformed, {{"error", error.message()}}}));
}

// Nothing more is read of a request that was turned away, so its connection ends.
void HttpSession::refuse(HttpResponse response) {
  server_.count_refusal();
  const bool body_is_here = parser_->is_done();
  keep_ = keep_ && body_is_here && parser_->is_header_done();
  write(std::move(response));
}

// --- Writing --------------------------------------------------------------------------------------------------------

void HttpSession::answer(HttpResponse response) {
  if (phase_ != Phase::answering) return;
  if (auto refused = match_.route->method == "GET" ? check_person_again() : std::nullopt)
    response = std::move(*refused);
  if (further_bytes_ > 0) {
    if (response.status != 200 || response.body.size() > further_bytes_)
      return close();  // the client sees it cut short
    further_bytes_ -= response.body.size();
    return send({}, std::move(response.body));
  }
  if (match_.route->method == "GET")
    fit_for_browser(response, header_value(http::field::accept_encoding), header_value(http::field::if_none_match));
  if (!reserve_for(response)) return write(too_many_at_once(429, "downloads"));
  further_bytes_ = head_only_ ? 0 : response.further_bytes;
  more_ = std::exchange(response.more, {});
  write(std::move(response));
}

// A slow reader keeps its answer in memory, and of a long body one chunk. Only a GET can be refused this late.
bool HttpSession::reserve_for(const HttpResponse& response) {
  const auto bytes = response.body.size() + std::min<std::uint64_t>(response.further_bytes, chunk_bytes_max);
  if (bytes <= small_body_bytes_max || match_.route->method != "GET" || is_public(*match_.route)) return true;
  memory_ = server_.reserve_answer(holder_, bytes);
  return memory_ != nullptr;
}

void HttpSession::write(HttpResponse response) {
  auto head = response_head(response, keep_);
  send(std::move(head), head_only_ ? std::string() : std::move(response.body));
}

void HttpSession::send(std::string head, std::string body) {
  head_ = std::move(head);
  body_ = std::move(body);
  enter(Phase::writing, allowance(body_.size()));
  const std::array<asio::const_buffer, 2> parts{asio::buffer(head_), asio::buffer(body_)};
  asio::async_write(socket_, parts, [self = self()](error_code error, std::size_t) { self->on_written(error); });
}

void HttpSession::on_written(error_code error) {
  if (phase_ == Phase::closed) return;
  std::string().swap(body_);
  if (error) return close();
  if (further_bytes_ > 0) {
    enter(Phase::answering, server_.options().limits.answer_max);
    return more_(server_.responder(id_));
  }
  more_ = {};
  memory_.reset();
  std::string().swap(parser_->get().body());
  keep_ ? read_header() : linger();
}

// Closing with unread bytes would have the kernel take back the response on its way: the client is told that no more
// comes, and heard out for a moment.
void HttpSession::linger() {
  error_code ignored;
  socket_.shutdown(asio::socket_base::shutdown_send, ignored);
  enter(Phase::lingering, linger_max);
  drain();
}

void HttpSession::drain() {
  socket_.async_read_some(asio::buffer(drained_), [self = self()](error_code error, std::size_t bytes) {
    self->drained_bytes_ += bytes;
    if (error || self->phase_ == Phase::closed || self->drained_bytes_ > linger_bytes_max) return self->close();
    self->drain();
  });
}

// --- Streams into jobs ----------------------------------------------------------------------------------------------

bool HttpSession::asks_for_websocket() const {
  return !head_only_ && boost::beast::iequals(parser_->get()[http::field::upgrade], "websocket") &&
         header_value(http::field::sec_websocket_version) == "13" &&
         !header_value(http::field::sec_websocket_key).empty();
}

void HttpSession::begin_websocket() {
  auto stream = open_job_stream(server_.options(), request_.caller, match_.arguments.front());
  if (!stream) return refuse(problem(stream.error()));
  const auto websocket =
      std::make_shared<StreamSocket>(std::move(socket_), std::move(*stream), [self = self()] { self->close(); });
  websocket_ = websocket;
  websocket->start(header_value(http::field::sec_websocket_key), !authorization_in_websocket().empty(),
                   {static_cast<const char*>(buffer_.data().data()), buffer_.size()});
}

// --- Streams of events ----------------------------------------------------------------------------------------------

// The header wins: a browser that comes back repeats the address that it began with. It can't do anything about the id
// it was given, so one that means nothing here is taken for one of another life.
std::optional<EventPlace> HttpSession::wanted_place() const {
  const auto& events = server_.events();
  if (!request_.last_event_id.empty()) {
    return events.place_of(request_.last_event_id).value_or(EventPlace{.of_another_life = true});
  }
  const auto after = request_.parameter("after");
  return after ? events.place_of(*after) : events.end();
}

void HttpSession::begin_stream() {
  const auto place = wanted_place();
  if (!place) return write(problem(400, "usage", in_field("after", ReasonCode::must_be_event)));
  if (head_only_) {
    keep_ = false;
    return send(std::string(stream_head), {});
  }
  if (!server_.join_stream(id_, holder_)) return write(too_many_at_once(503, "event streams"));
  place_ = *place;
  phase_ = Phase::streaming;
  write_stream(std::string(stream_head) + ":\n\n");
  watch_for_hangup();
}

// A reader that is slow is told later, from wherever it was.
void HttpSession::tell_news() {
  if (phase_ != Phase::streaming || writing_events_) return;
  if (check_person_again()) return close();
  const auto& options = server_.options();
  auto piece = server_.events().after(place_, options.limits.stream_bytes_max, request_.caller);
  place_ = piece.next;
  server_.count_lost(piece.lost);
  if (!piece.text.empty()) write_stream(std::move(piece.text));
}

// A stream ends with its token.
void HttpSession::beat() {
  check_access() ? close() : write_stream(":\n\n");
}

void HttpSession::write_stream(std::string text) {
  if (phase_ != Phase::streaming || writing_events_) return;
  writing_events_ = true;
  events_text_ = std::move(text);
  deadline_ = steady_clock::now() + allowance(events_text_.size());
  asio::async_write(socket_, asio::buffer(events_text_), [self = self()](error_code error, std::size_t) {
    if (self->phase_ == Phase::closed) return;
    if (error) return self->close();
    self->writing_events_ = false;
    std::string().swap(self->events_text_);
    self->tell_news();
  });
}

void HttpSession::watch_for_hangup() {
  socket_.async_read_some(asio::buffer(drained_), [self = self()](error_code error, std::size_t) {
    if (self->phase_ == Phase::closed) return;
    error ? self->close() : self->watch_for_hangup();
  });
}

}  // namespace

std::shared_ptr<Session> Session::make(GatewayServer& server, GatewayServer::SessionId id, GatewayServer::Socket socket,
                                       Caller caller, bool needs_token, ConnectionSlot slot) {
  return std::make_shared<HttpSession>(server, id, std::move(socket), std::move(caller), needs_token, std::move(slot));
}

std::optional<HttpRequest> parse_request(std::string_view text) {
  http::request_parser<http::string_body> parser;
  parser.eager(true);
  parser.body_limit(text.size());
  error_code error;
  parser.put(asio::buffer(text), error);
  if (error || !parser.is_done()) return std::nullopt;
  auto& message = parser.get();
  HttpRequest request{.method = std::string(view(message.method_string())),
                      .content_type = std::string(view(message[http::field::content_type])),
                      .idempotency_key = std::string(view(message["Idempotency-Key"])),
                      .body = std::move(message.body())};
  if (!parse_target(view(message.target()), request)) return std::nullopt;
  return request;
}

}  // namespace hansa::gateway
