#include "src/gateway/server.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <unistd.h>

#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <random>

#include "hansa/types/platform_user.hpp"
#include "messages/access.hpp"
#include "messages/gateway.hpp"
#include "messages/requests.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/os/socket_machine.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/routing/platform_rights.hpp"
#include "src/gateway/routing/rights.hpp"
#include "src/gateway/session.hpp"
#include "src/platform/sign_in/credentials.hpp"
#include "src/site/metrics/metric_text.hpp"

namespace hansa {

namespace asio = boost::asio;
using boost::system::error_code;
using gateway::HttpResponse;
using gateway::Session;

static WallTime system_time() {
  using namespace std::chrono;
  return {duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count()};
}

// A workflow of one user may wait for thousands of jobs, each on a connection of its own.
static ShareLimits connection_shares(const GatewayLimits& limits) {
  return shared_by_users(limits.connections_max, std::max<std::size_t>(88, limits.user_share_percent));
}

GatewayServer::GatewayServer(GatewayOptions options, ApiHandler& handler)
    : options_(std::move(options)),
      sign_ins_((options_.page.session_key.empty() ? random_token() : options_.page.session_key) + options_.token,
                options_.tokens, system_time),
      context_{.handler = handler,
               .site = options_.site,
               .store = options_.store,
               .version = options_.version,
               .own_metrics = [this] { return metrics_text(); },
               .script_bytes_max = options_.script_bytes_max,
               .submissions_per_request_max = options_.submissions_per_request_max,
               .array_tasks_max = options_.array_tasks_max,
               .bundle_bytes_max = options_.bundle_bytes_max,
               .folder_bytes_max = options_.folder_bytes_max,
               .bundle_files_max = options_.bundle_files_max,
               .policy = options_.policy,
               .run_files = options_.run_files,
               .cards = options_.cards,
               .volumes = options_.volumes,
               .systems = options_.systems,
               .tokens = options_.tokens,
               .audit = options_.audit,
               .settle_home = options_.settle_home,
               .withholds = options_.withholds,
               .travel_on_request = options_.travel_on_request,
               .travel_needs_evidence = options_.travel_needs_evidence,
               .travel_checks_misses = options_.travel_checks_misses,
               .joins_only_tables = options_.joins_only_tables,
               .provider = options_.provider,
               .images = options_.images,
               .page = options_.page,
               .billing = options_.billing,
               .platform = options_.platform,
               .sign_ins = &sign_ins_,
               .apps = &apps_,
               .streams = options_.streams,
               .request_memory_bytes = options_.limits.request_memory_bytes},
      connections_(connection_shares(options_.limits), options_.limits.anonymous_max),
      bodies_(shared_by_users(options_.limits.body_bytes_total_max, options_.limits.user_share_percent)),
      large_answers_(shared_by_users(options_.limits.answer_bytes_total_max, options_.limits.user_share_percent)),
      stream_shares_(shared_by_users(options_.limits.streams_max, options_.limits.user_share_percent)),
      events_(options_.limits.events_kept_max, std::random_device{}()) {
  if (options_.adapters != nullptr) event_file_.emplace(options_.events_file, events_, *options_.adapters);
}

GatewayServer::~GatewayServer() {
  stop();
}

Status GatewayServer::listen() {
  if (auto loaded = sign_ins_.sign_outs().load(options_.page.sign_outs_file, options_.page.on_sign_out); !loaded)
    return loaded;
  error_code error;
  if (!options_.http_address.empty()) {
    const bool with_tls = !options_.tls_certificate.empty();
    if (with_tls) {
      auto terminator = gateway::TlsTerminator::make(loop_, options_.tls_certificate, options_.tls_key);
      if (!terminator) return terminator.error();
      tls_ = std::move(*terminator);
    }
    auto listener = gateway::listen_tcp(options_.http_address, with_tls || options_.serve_http_without_tls
                                                                   ? gateway::Reach::any
                                                                   : gateway::Reach::loopback_only);
    if (!listener) return listener.error();
    tcp_port_ = listener->port;
    apps_.listens_at(tcp_port_, with_tls);
    tcp_acceptor_.assign(listener->v6 ? asio::ip::tcp::v6() : asio::ip::tcp::v4(), listener->socket.release(), error);
  }
  if (!options_.socket_path.empty() && !error) {
    auto listener = gateway::listen_unix(options_.socket_path);
    if (!listener) return listener.error();
    unix_acceptor_.assign(asio::local::stream_protocol(), listener->release(), error);
  }
  return error ? Status(internal_error("the API's sockets can't be watched: " + error.message())) : success();
}

void GatewayServer::run() {
  next_heartbeat_ = std::chrono::steady_clock::now() + options_.limits.heartbeat;
  if (unix_acceptor_.is_open()) accept(unix_acceptor_);
  if (tcp_acceptor_.is_open()) accept(tcp_acceptor_);
  arm_sweep();
  thread_ = std::thread([this] {
    name_this_thread("gateway");
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    loop_.run();
  });
}

void GatewayServer::stop() {
  if (!thread_.joinable()) return;
  asio::post(loop_, [this] { close_all(); });
  thread_.join();
  routes_.stop();
}

void GatewayServer::close_all() {
  error_code ignored;
  stopping_ = true;
  if (unix_acceptor_.is_open()) {
    unlink(machine_file_of(options_.socket_path).c_str());
    unlink(options_.socket_path.c_str());
  }
  unix_acceptor_.close(ignored);
  tcp_acceptor_.close(ignored);
  sweeper_.cancel();
  accept_pause_.cancel();
  const auto open = sessions_;
  for (const auto& [id, session] : open) session->close();
  if (tls_) tls_->close_all();
}

template <class Acceptor>
void GatewayServer::accept(Acceptor& acceptor) {
  acceptor.async_accept([this, &acceptor](error_code error, auto socket) {
    if (stopping_ || error == asio::error::operation_aborted) return;
    if (error) {  // no descriptors left, most likely: those in use will be given back
      accept_pause_.expires_after(std::chrono::milliseconds(100));
      accept_pause_.async_wait([this, &acceptor](error_code) {
        if (!stopping_) accept(acceptor);
      });
      return;
    }
    constexpr bool tcp = std::is_same_v<Acceptor, asio::ip::tcp::acceptor>;
    if constexpr (tcp) {
      error_code ignored;
      socket.set_option(asio::ip::tcp::no_delay(true), ignored);
      let_in_over_tcp(std::move(socket));
    } else if (gateway::peer_is(options_.is_job, socket.native_handle())) {
      refuse(Socket(std::move(socket)), gateway::problem(403, "refused", Reason{ReasonCode::socket_not_for_jobs}));
    } else {
      auto caller = callers_.of_unix_socket(socket.native_handle());
      const auto slot = connections_.open(holder_of(caller));
      admit(Socket(std::move(socket)), std::move(caller), false, slot);
    }
    accept(acceptor);
  });
}

void GatewayServer::let_in_over_tcp(asio::ip::tcp::socket socket) {
  const Caller nobody_yet{.user = "somebody over TCP"};
  constexpr std::uint64_t tls_weight = 4;  // three descriptors, and buffers
  error_code ignored;
  const auto slot =
      connections_.open_anonymous(socket.remote_endpoint(ignored).address().to_string(), tls_ ? tls_weight : 1);
  if (!tls_) return admit(Socket(std::move(socket)), nobody_yet, true, slot);
  tls_->take(std::move(socket), slot, [this, nobody_yet, slot](gateway::TlsTerminator::Inner inner) {
    if (!stopping_) admit(Socket(std::move(inner)), nobody_yet, true, slot);
  });
}

void GatewayServer::admit(Socket socket, Caller caller, bool needs_token, const gateway::ConnectionSlot& slot) {
  ++connections_total_;
  if (!slot) {
    ++refused_total_;
    return refuse(std::move(socket), gateway::too_many_at_once(503, "connections"));
  }
  const auto id = ++last_session_;
  auto session = Session::make(*this, id, std::move(socket), std::move(caller), needs_token, slot);
  slot->close = [close_tls = std::exchange(slot->close, {}), weak = std::weak_ptr(session)] {
    if (close_tls) close_tls();
    if (const auto living = weak.lock()) living->close();
  };
  sessions_.emplace(id, session);
  session->start();
}

// Who asks over TCP, by the token that they show.
Result<Caller> GatewayServer::authenticate(std::string_view authorization, const gateway::Route& route) {
  const auto shown = gateway::bearer_token(authorization);
  if (shown.empty()) {
    return refusal(ReasonCode::token_needed);
  }
  if (options_.platform.credentials != nullptr && platform::Credentials::is_secret(shown))
    return gateway::authenticate_person(context_, shown);
  if (gateway::SignIns::is_session(shown)) return sign_ins_.find(shown);
  if (gateway::SignIns::is_code(shown) && route.run == gateway::begin_session) return sign_ins_.use_code(shown);
  if (!options_.token.empty() && gateway::same_token(shown, options_.token)) {
    options_.audit({.act = "token", .actor = "operator", .subject = "the site's own token", .repeats = true});
    return Caller{.user = "operator", .is_operator = true, .token = site_token_id};
  }
  const auto token = options_.tokens ? options_.tokens->find(shown) : Result<Token>(refusal(ReasonCode::token_unknown));
  options_.audit({.act = "token",
                  .actor = token ? token->user : "somebody over TCP",
                  .subject = token ? "token " + token->id : "a token",
                  .allowed = token.ok(),
                  .text = token ? std::string(to_word(token->role)) : token.error().text,
                  .repeats = true});
  if (!token) return token.error();
  return caller_of(*token);
}

std::optional<gateway::HttpResponse> GatewayServer::authorize(Caller& caller, const gateway::RouteMatch& match) {
  if (auto sure = gateway::check_not_in_doubt(context_, caller); !sure) return gateway::problem(sure.error());
  if (!is_platform_user(caller.user)) {
    callers_.complete(options_.callers, caller);
  } else if (auto unknown = gateway::complete_person(options_.platform, caller)) {
    return unknown;
  }
  return gateway::check_rights(context_, caller, match);
}

// A few bytes into an empty buffer never block.
void GatewayServer::refuse(Socket socket, const gateway::HttpResponse& response) {
  error_code ignored;
  socket.non_blocking(true, ignored);
  socket.write_some(asio::buffer(gateway::response_head(response, false) + response.body), ignored);
}

void GatewayServer::forget(SessionId id) {
  sessions_.erase(id);
}

void GatewayServer::replace(SessionId id, const std::shared_ptr<Session>& session) {
  sessions_[id] = session;
  session->start();
}

// One commit answers many: the loop is told once for all that it has not taken yet.
gateway::Respond GatewayServer::responder(SessionId id) {
  return [self = shared_from_this(), id](HttpResponse response) {
    auto* server = self.get();
    {
      const std::lock_guard lock(server->answers_mutex_);
      server->answers_.emplace_back(id, std::move(response));
      if (server->answers_.size() > 1) return;
    }
    asio::post(server->loop_, [server] { server->bring_answers(); });
  };
}

void GatewayServer::serve_request(Caller caller, std::string text, std::function<void(std::string)> respond) {
  asio::post(loop_, [this, caller = std::move(caller), text = std::move(text), respond = std::move(respond)] {
    const auto self = weak_from_this().lock();
    if (stopping_ || !self) return;
    const auto answer = [self, respond](const HttpResponse& response) {
      asio::post(self->loop_,
                 [respond, bytes = gateway::response_head(response, true) + response.body] { respond(bytes); });
    };
    count_request();
    auto request = gateway::parse_request(text);
    if (!request) return answer(gateway::problem(usage_error(ReasonCode::not_http)));
    const auto match = gateway::find_route(request->method, request->path);
    if (match.route == nullptr) return answer(match.otherwise);
    request->caller = caller;
    if (const auto refused = authorize(request->caller, match)) return answer(*refused);
    if (request->body.size() > match.route->body_bytes_max)
      return answer(
          gateway::problem(413, "usage", {ReasonCode::body_too_large, {{"most", match.route->body_bytes_max}}}));
    const auto memory =
        request->body.empty() ? nullptr : reserve_body(holder_of(request->caller), request->body.size());
    if (!memory && !request->body.empty()) return answer(gateway::too_many_at_once(429, "uploads"));
    routes_.run(match, std::move(*request), memory,
                [answer, memory](const HttpResponse& response) { answer(response); });
  });
}

void GatewayServer::bring_answers() {
  std::vector<std::pair<SessionId, HttpResponse>> answers;
  {
    const std::lock_guard lock(answers_mutex_);
    answers.swap(answers_);
  }
  for (auto& [id, response] : answers) {
    const auto found = sessions_.find(id);
    if (found == sessions_.end()) continue;
    const auto session = found->second;
    session->answer(std::move(response));
  }
}

bool GatewayServer::join_stream(SessionId session, const ShareHolder& holder) {
  auto share = stream_shares_.take(holder);
  if (!share) return false;
  streaming_.emplace(session, std::move(share));
  streams_ = streaming_.size();
  return true;
}

void GatewayServer::leave_stream(SessionId session) {
  streaming_.erase(session);
  streams_ = streaming_.size();
}

// One that breaks off leaves while it is told, hence the copy.
void GatewayServer::each_stream(void (Session::*tell)()) {
  const auto listening = streaming_;
  for (const auto& [id, share] : listening) {
    if (const auto found = sessions_.find(id); found != sessions_.end()) {
      const auto session = found->second;
      (session.get()->*tell)();
    }
  }
}

// A stream that joins meanwhile either finds the event in the ring or begins behind it.
void GatewayServer::publish(const FederationEvent& event) {
  events_.add(event);
  if (event_file_) event_file_->save_soon();
  if (streams_ == 0 || streams_ > options_.limits.prompt_streams_max || news_coming_.exchange(true)) return;
  asio::post(loop_, [this] {
    news_coming_ = false;
    each_stream(&Session::tell_news);
  });
}

void GatewayServer::arm_sweep() {
  const auto& limits = options_.limits;
  const auto shortest = std::min({limits.idle_max, limits.header_max, limits.body_max, limits.heartbeat});
  sweeper_.expires_after(std::clamp(shortest / 4, std::chrono::milliseconds(5), std::chrono::milliseconds(1'000)));
  sweeper_.async_wait([this](error_code error) {
    if (error || stopping_) return;
    sweep();
    arm_sweep();
  });
}

void GatewayServer::sweep() {
  const auto now = std::chrono::steady_clock::now();
  const auto open = sessions_;
  for (const auto& [id, session] : open) session->sweep(now);
  each_stream(&Session::tell_news);
  if (now < next_heartbeat_) return;
  next_heartbeat_ = now + options_.limits.heartbeat;
  each_stream(&Session::beat);
}

std::string GatewayServer::metrics_text() const {
  MetricText out;
  out.counter("hansa_gateway_requests_total", "Requests to the API.");
  out.sample(requests_total_);
  out.counter("hansa_gateway_refused_total", "Requests and connections refused: malformed, too large, or too many.");
  out.sample(refused_total_);
  out.counter("hansa_gateway_connections_total", "Connections accepted.");
  out.sample(connections_total_);
  out.gauge("hansa_gateway_connections", "Connections open.");
  out.sample(sessions_.size());
  out.gauge("hansa_gateway_event_streams", "Event streams open.");
  out.sample(streams_);
  out.counter("hansa_gateway_events_lost_total",
              "Events that a stream missed, because it was too slow or came back too late.");
  out.sample(events_lost_total_);
  if (tls_) {
    out.gauge("hansa_tls_certificate_expiry_timestamp_seconds", "When the certificate of the API over TCP ends.");
    out.sample(static_cast<std::uint64_t>(tls_->expires_s()));
  }
  return out.text();
}

}  // namespace hansa
