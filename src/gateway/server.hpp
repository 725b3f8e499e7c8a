// The gateway's loop: accepts connections, keeps their sessions, sweeps out those that are too slow, and brings
// answers from other threads back to it.
//
// Problem: answers come whenever the daemon has them, from its threads, when the client may long be gone.
// Idea: a session is known by number. An answer is posted to the loop with that number and finds its session, or
// nobody; so only the loop ever touches a session, and no timer is armed per request: one sweep looks at all deadlines.
#pragma once

#include <utility>

#include <atomic>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <vector>

#include "src/gateway/apps/app_origins.hpp"
#include "src/gateway/callers/callers.hpp"
#include "src/gateway/event_file.hpp"
#include "src/gateway/event_ring.hpp"
#include "src/gateway/gateway.hpp"
#include "src/gateway/http/connections.hpp"
#include "src/gateway/http/http.hpp"
#include "src/gateway/http/listen.hpp"
#include "src/gateway/http/tls_terminator.hpp"
#include "src/gateway/routing/route_runner.hpp"
#include "src/gateway/routing/routes.hpp"

namespace hansa {

namespace gateway {
class Session;
}

class GatewayServer : public std::enable_shared_from_this<GatewayServer> {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;
  using SessionId = std::uint64_t;

  GatewayServer(GatewayOptions options, ApiHandler& handler);
  ~GatewayServer();

  Status listen();
  void run();   // starts the thread
  void stop();  // ends it; idempotent
  void publish(const FederationEvent& event);
  void serve_request(Caller caller, std::string request, std::function<void(std::string)> respond);
  gateway::TlsTerminator* tls_terminator() const { return tls_.get(); }
  std::uint16_t tcp_port() const { return tcp_port_; }

  // --- For sessions, on the loop ---
  const GatewayOptions& options() const { return options_; }
  gateway::RouteRunner& routes() { return routes_; }
  gateway::AppOrigins& apps() { return apps_; }
  // What a route answers with: finds the session again from any thread.
  gateway::Respond responder(SessionId session);
  void forget(SessionId session);
  // Starts a session that has taken over the connection of this one.
  void replace(SessionId id, const std::shared_ptr<gateway::Session>& session);
  Result<Caller> authenticate(std::string_view authorization, const gateway::Route& route);
  // Completes the caller by this site's rules. Nothing when it may make the request.
  std::optional<gateway::HttpResponse> authorize(Caller& caller, const gateway::RouteMatch& match);
  // Null, or false, when the holder's share is used up.
  Share reserve_body(const ShareHolder& holder, std::size_t bytes) { return bodies_.take(holder, bytes); }
  Share reserve_answer(const ShareHolder& holder, std::size_t bytes) { return large_answers_.take(holder, bytes); }
  bool join_stream(SessionId session, const ShareHolder& holder);
  void leave_stream(SessionId session);
  gateway::SignOuts& sign_outs() { return sign_ins_.sign_outs(); }
  // Whether the last request was this session's too.
  bool asks_again(SessionId session) { return std::exchange(last_asking_, session) == session; }
  void count_request() { ++requests_total_; }
  void count_refusal() { ++refused_total_; }
  void count_lost(std::uint64_t events) { events_lost_total_ += events; }
  const gateway::EventRing& events() const { return events_; }

 private:
  template <class Acceptor>
  void accept(Acceptor& acceptor);
  void admit(Socket socket, Caller caller, bool needs_token, const gateway::ConnectionSlot& slot);
  void let_in_over_tcp(boost::asio::ip::tcp::socket socket);
  static void refuse(Socket socket, const gateway::HttpResponse& response);
  void bring_answers();
  void close_all();
  void each_stream(void (gateway::Session::*tell)());
  void sweep();
  void arm_sweep();
  std::string metrics_text() const;

  const GatewayOptions options_;
  gateway::SignIns sign_ins_;
  gateway::AppOrigins apps_{options_.page.apps_domain, options_.page.session_key};
  gateway::RouteContext context_;
  gateway::Connections connections_;  // before the loop, whose handlers hold slots
  Shares bodies_;
  Shares large_answers_;
  Shares stream_shares_;
  boost::asio::io_context loop_{1};
  boost::asio::local::stream_protocol::acceptor unix_acceptor_{loop_};
  boost::asio::ip::tcp::acceptor tcp_acceptor_{loop_};
  std::unique_ptr<gateway::TlsTerminator> tls_;
  boost::asio::steady_timer sweeper_{loop_};
  boost::asio::steady_timer accept_pause_{loop_};
  std::chrono::steady_clock::time_point next_heartbeat_{};
  gateway::Callers callers_;
  std::unordered_map<SessionId, std::shared_ptr<gateway::Session>> sessions_;
  std::map<SessionId, Share> streaming_;
  SessionId last_session_ = 0;
  SessionId last_asking_ = 0;
  std::uint16_t tcp_port_ = 0;
  bool stopping_ = false;
  std::thread thread_;
  gateway::RouteRunner routes_{context_};

  std::mutex answers_mutex_;
  std::vector<std::pair<SessionId, gateway::HttpResponse>> answers_;  // that the loop has not taken yet

  gateway::EventRing events_;
  std::optional<gateway::EventFile> event_file_;
  std::atomic<std::size_t> streams_ = 0;   // the size of streaming_, for publish
  std::atomic<bool> news_coming_ = false;  // the loop will look at the ring
  std::uint64_t requests_total_ = 0;
  std::uint64_t refused_total_ = 0;
  std::uint64_t connections_total_ = 0;
  std::uint64_t events_lost_total_ = 0;
};

}  // namespace hansa
