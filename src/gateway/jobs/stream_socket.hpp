// StreamSocket: a connection that has become a WebSocket, and passes frames between its client and a stream.
//
// Each direction reads only when its last write is done. Lives on the gateway's loop.
#pragma once

#include "src/api/stream_frames/websocket.hpp"
#include "src/base/os/fd.hpp"
#include "src/gateway/server.hpp"

namespace hansa::gateway {

Result<Fd> open_job_stream(const GatewayOptions& options, const Caller& caller, const std::string& job);

// A browser can set no header on a WebSocket. So it offers the subprotocols "hansa" and "bearer.TOKEN", with the token
// in hexadecimal digits. Returns the Authorization header that they stand for, or nothing.
std::string authorization_in_protocols(std::string_view protocols);

class StreamSocket : public std::enable_shared_from_this<StreamSocket> {
 public:
  using Time = std::chrono::steady_clock::time_point;

  StreamSocket(GatewayServer::Socket client, Fd stream, std::function<void()> on_closed);

  // `key` is the request's Sec-WebSocket-Key. `early` holds the bytes that were already read after the request.
  void start(std::string_view key, bool names_protocol, std::string_view early);
  // Ends the stream at once, and tells the client why.
  void fail(ReasonId why);
  void sweep(Time now);
  void close();

 private:
  void read_client();
  void take_from_client(std::string_view bytes);
  void read_stream();
  void take_from_stream(std::string_view bytes);
  void send(std::string_view bytes);
  void end();

  GatewayServer::Socket client_, stream_;
  std::function<void()> on_closed_;
  streams::WebSocketReader messages_{streams::Sender::client};
  std::array<char, 65'536> from_client_{}, from_stream_{};
  std::string to_stream_, incomplete_, sending_, unsent_;
  bool reads_stream_ = false;
  Time heard_ = std::chrono::steady_clock::now(), pinged_ = heard_;
};

}  // namespace hansa::gateway
