// TLS before the API: takes a connection, shakes hands, and passes plain bytes to and fro through a pair of sockets.
//
// Problem: sessions speak plain HTTP, and compiling them a second time for another kind of stream doubles the largest
// source there is. Idea: TLS ends before the sessions, which see an ordinary socket with their own deadlines. The
// terminator adds a deadline for the handshake. Lives on the gateway's loop.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "hansa/types/api.hpp"
#include "hansa/types/result.hpp"
#include "src/gateway/http/connections.hpp"

namespace hansa::gateway {

class TlsTerminator {
 public:
  using Inner = boost::asio::local::stream_protocol::socket;

  // Reads the certificate chain and its key, both PEM; a key that others can read is refused.
  static Result<std::unique_ptr<TlsTerminator>> make(boost::asio::io_context& loop, const std::string& certificate,
                                                     const std::string& key);
  virtual ~TlsTerminator() = default;

  // `admit` gets the plain end once the handshake is done; a connection that does not shake hands is dropped.
  // The slot is held until the socket is closed, which may be after its session has ended.
  virtual void take(boost::asio::ip::tcp::socket socket, const ConnectionSlot& slot,
                    std::function<void(Inner)> admit) = 0;
  virtual void close_all() = 0;
  // When the certificate ends, in seconds since 1970.
  virtual std::int64_t expires_s() = 0;

  // New connections get the files as they are by then. Files that can't be used are a problem, and the former
  // certificate stays. Any thread.
  virtual void use_files(const std::string& certificate, const std::string& key) = 0;
  virtual std::optional<SiteProblem> problem() = 0;
};

}  // namespace hansa::gateway
