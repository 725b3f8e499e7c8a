// ProxySession: passes one HTTP request on to a job's port, and the response back. It never reaches the API.
//
// Each direction holds one piece, and reads the next when that is written. A client must notice a truncated response,
// so a response that has neither a length nor chunks is passed on in chunks.
#pragma once

#include <boost/asio/post.hpp>

#include "src/gateway/apps/app_heads.hpp"
#include "src/gateway/session.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::gateway {

struct AppConnection {
  GatewayServer::SessionId id = 0;
  GatewayServer::Socket socket;
  ConnectionSlot slot;
  AppRequest request;
  std::string received;  // the bytes that were read after the request's head
};

class ProxySession : public Session, protected AppConnection {
 public:
  ProxySession(GatewayServer& server, AppConnection connection)
      : AppConnection(std::move(connection)), server_(server) {}

  // Sends a response of the gateway's own, in place of the job's.
  void answer(HttpResponse response) final;
  void tell_news() final {}
  void beat() final {}
  void close() final;
  void sweep(Time now) final;

 protected:
  virtual std::optional<AppResponse> response_for_client(std::string_view head) = 0;
  // Called when the job has sent no valid response head.
  virtual void refuse_response() = 0;
  // Called every few seconds while the request lasts.
  virtual bool is_still_allowed() = 0;
  // Called once, unless the client leaves first.
  virtual void on_response_end(bool /*is_whole*/) {}

  GatewayServer& server() const { return server_; }
  void pass_on(PortStream stream, const std::string& head);

  // Returns a callback that runs `step` on the loop. Its reference is weak, so no other thread can destroy the session.
  template <class Own, class T>
  AnswerTo<T> on_loop(void (Own::*step)(Result<T>&)) {
    return [server = server_.shared_from_this(), loop = socket.get_executor(), step,
            weak = weak_from_this()](Result<T> result) {
      boost::asio::post(loop, [weak, step, told = std::make_shared<Result<T>>(std::move(result))] {
        if (const auto session = std::static_pointer_cast<Own>(weak.lock())) (*session.*step)(*told);
      });
    };
  }

 private:
  using Code = boost::system::error_code;
  using Step = void (ProxySession::*)();

  std::shared_ptr<ProxySession> self() { return std::static_pointer_cast<ProxySession>(shared_from_this()); }
  void read(GatewayServer::Socket& from, std::string& bytes, Step next, Step at_end);
  void write(GatewayServer::Socket& to, std::string& bytes, Step next);
  void go_on(Step step);

  void read_client();
  void write_job();
  void read_head();
  void take_head();
  void begin_response(AppResponse response);
  void read_job();
  void write_client() { send_piece({}); }
  void send_piece(const std::string& head);
  void end_with_job();
  void linger();

  GatewayServer& server_;
  GatewayServer::Socket job_{socket.get_executor()};
  std::shared_ptr<const std::atomic<bool>> was_closed_by_job_;
  std::string from_job_;
  BodyEnd request_body_ = request.body();
  BodyEnd response_body_;
  bool adds_chunks_ = false;
  bool is_websocket_ = false;
  Time last_byte_ = Time::clock::now();
  Time checked_ = last_byte_;
  Time ends_ = Time::max();
};

}  // namespace hansa::gateway
