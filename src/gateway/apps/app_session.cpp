#include "src/gateway/apps/app_session.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>

#include "messages/limits.hpp"
#include "messages/sessions.hpp"
#include "messages/streams.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/streams/stream_access.hpp"

namespace hansa::gateway {
namespace {

// Each direction holds one piece, and reads the next when that is written.
class AppSession final : public Session, private AppConnection {
 public:
  AppSession(GatewayServer& server, AppConnection connection) : AppConnection(std::move(connection)), server_(server) {}

  void start() override {
    if (request.is_foreign()) return refuse(403, ReasonCode::app_foreign_request);
    if (request.target.starts_with(app_ticket_path)) return enter();
    grant_ = server_.apps().open_cookie(request.cookie()).value_or(AppGrant{});
    const auto caller = check_grant();
    if (!caller) return refuse(403, reason_of(caller.error()));
    if (!slot->charge_to(holder_of(*caller)))
      return refuse(503, {ReasonCode::too_many_at_once, {{"what", "connections"}}});
    connect(*caller);
  }

  void answer(HttpResponse response) override {
    response.content_type = "text/plain; charset=utf-8";
    response.headers +=
        "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n";
    from_job_ = response_head(response, false) + (request.method == "HEAD" ? "" : response.body);
    if (!job_.is_open()) read_browser();
    write(socket, from_job_, &AppSession::linger);
  }

  void tell_news() override {}
  void beat() override {}

  void close() override {
    Code ignored;
    socket.close(ignored);
    job_.close(ignored);
    server_.forget(id);
  }

  void sweep(Time now) override {
    if (now > ends_ || (!is_websocket_ && now > last_byte_ + server_.options().limits.answer_max)) return close();
    if (!job_.is_open() || now < checked_ + std::chrono::seconds(3)) return;
    checked_ = now;
    if (!check_grant()) close();
  }

 private:
  using Code = boost::system::error_code;
  using Step = void (AppSession::*)();
  static constexpr std::size_t piece_bytes = 32u << 10;

  std::shared_ptr<AppSession> self() { return std::static_pointer_cast<AppSession>(shared_from_this()); }

  void refuse(unsigned status, const Reason& why, const char* headers = "") {
    answer({.status = status,
            .headers = headers,
            .body = hansa::to_text(why) + "\n\n" + hansa::to_text(why, Language::zh) + "\n"});
  }

  void enter() {
    const auto cookie = server_.apps().use_ticket(label_, request.target.substr(app_ticket_path.size()), last_byte_);
    if (!cookie) return refuse(403, ReasonCode::app_needs_ticket);
    answer({.status = 303,
            .headers = "Location: /\r\nSet-Cookie: " + std::string(app_cookie_name) + "=" + *cookie +
                       "; Path=/; Secure; HttpOnly; SameSite=Lax\r\n"});
  }

  // Its token must still be one that would get a ticket for this very origin.
  Result<Caller> check_grant() {
    const auto name = parse_job_name(grant_.job);
    const auto run = name ? server_.options().page.run_of(*name) : std::nullopt;
    if (!run || server_.apps().label_of(*run, grant_.port) != label_) return refusal(ReasonCode::app_needs_ticket);
    const auto match = find_route("POST", "/v1/jobs/" + grant_.job + "/ports/port/ticket");
    auto caller = server_.authenticate(grant_.authorization, *match.route);
    if (!caller || server_.authorize(*caller, match)) return refusal(ReasonCode::stream_access_ended);
    return caller;
  }

  // The answer comes from another thread, which must not be the last to hold this session.
  void connect(const Caller& caller) {
    auto told = [server = server_.shared_from_this(), loop = socket.get_executor(),
                 weak = std::weak_ptr(self())](Result<Fd> stream) {
      boost::asio::post(loop, [weak, opened = std::make_shared<Result<Fd>>(std::move(stream))] {
        if (const auto session = weak.lock()) session->connected(*opened);
      });
    };
    server_.options().streams->connect(caller, *parse_job_name(grant_.job), grant_.port, std::move(told));
  }

  void connected(Result<Fd>& stream) {
    if (!stream) {
      const auto why = reason_of(stream.error());
      const bool is_starting =
          why.code == ReasonCode::stream_port_closed || why.code == ReasonCode::stream_wrapper_unable;
      return is_starting ? refuse(503, ReasonCode::app_starting, "Refresh: 2\r\n") : refuse(503, why);
    }
    Code ignored;
    job_.assign({AF_UNIX, 0}, stream->release(), ignored);
    if (request.field("transfer-encoding").empty() && !read_whole(request.field("content-length"), body_left_))
      body_left_ = 0;
    cut_to_body();
    received.insert(0, request.head_for_job());
    write(job_, received, &AppSession::read_browser);
    read(job_, from_job_, &AppSession::take_head, &AppSession::refuse_answer);
  }

  // Appends to `bytes`.
  void read(GatewayServer::Socket& from, std::string& bytes, Step next, Step at_end) {
    const auto kept = bytes.size();
    bytes.resize(kept + piece_bytes);
    from.async_read_some(boost::asio::buffer(bytes) + kept,
                         [own = self(), &bytes, kept, next, at_end](Code error, std::size_t count) {
                           bytes.resize(kept + count);
                           own->go_on(error ? at_end : next);
                         });
  }

  // A job may answer without reading the whole request, so only a read tells of its end.
  void write(GatewayServer::Socket& to, std::string& bytes, Step next) {
    boost::asio::async_write(to, boost::asio::buffer(bytes), [own = self(), &to, next](Code error, std::size_t) {
      own->go_on(error && &to == &own->socket ? &AppSession::close : next);
    });
  }

  void go_on(Step step) {
    last_byte_ = Time::clock::now();
    if (socket.is_open()) (this->*step)();
  }

  // What follows the request is not for the job.
  void cut_to_body() {
    if (is_websocket_) return;
    received.resize(std::min<std::uint64_t>(received.size(), body_left_));
    body_left_ -= received.size();
  }

  void read_browser() {
    received.clear();
    read(socket, received, &AppSession::write_job, &AppSession::close);
  }
  void write_job() {
    cut_to_body();
    write(job_, received, &AppSession::read_browser);
  }
  void read_job() {
    from_job_.clear();
    read(job_, from_job_, &AppSession::write_browser, &AppSession::linger);
  }
  void write_browser() { write(socket, from_job_, &AppSession::read_job); }
  void refuse_answer() { refuse(502, ReasonCode::app_not_http); }

  // An interim response is dropped: behind it, the browser would take a head that was not looked at.
  void take_head() {
    for (auto end = from_job_.find("\r\n\r\n"); end != std::string::npos; end = from_job_.find("\r\n\r\n")) {
      const auto response = response_for_browser(std::string_view(from_job_).substr(0, end + 4));
      if (!response) return refuse_answer();
      is_websocket_ = response->status == 101 && request.wants_websocket();
      const bool is_final = response->status >= 200 || is_websocket_;
      from_job_.replace(0, end + 4, is_final ? response->head : "");
      if (is_final) return write_browser();
    }
    if (from_job_.size() > app_head_bytes_max) return refuse_answer();
    read(job_, from_job_, &AppSession::take_head, &AppSession::refuse_answer);
  }

  // Closing with unread bytes would take the response back.
  void linger() {
    Code ignored;
    socket.shutdown(boost::asio::socket_base::shutdown_send, ignored);
    job_.close(ignored);
    ends_ = last_byte_ + std::chrono::seconds(2);
  }

  GatewayServer& server_;
  const std::string label_ = server_.apps().label_in(request.field("host"));
  GatewayServer::Socket job_{socket.get_executor()};
  AppGrant grant_;
  std::string from_job_;
  std::uint64_t body_left_ = UINT64_MAX;
  bool is_websocket_ = false;
  Time last_byte_ = Time::clock::now();
  Time checked_ = last_byte_;
  Time ends_ = Time::max();
};

}  // namespace

std::shared_ptr<Session> make_app_session(GatewayServer& server, AppConnection connection) {
  return std::make_shared<AppSession>(server, std::move(connection));
}

}  // namespace hansa::gateway
