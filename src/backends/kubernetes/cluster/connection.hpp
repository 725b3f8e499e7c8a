// Connection: a TCP connection, with TLS once that is started. Every wait has a limit.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "src/backends/kubernetes/cluster/tls_context.hpp"
#include "src/backends/kubernetes/cluster/url.hpp"
#include "src/backends/kubernetes/cluster/wait_limit.hpp"

struct ssl_st;

namespace hansa::kubernetes {

class Connection {
 public:
  static Result<Connection> dial(const Url& to, const WaitLimit& limit);

  // The server's certificate must be for `name`, unless the context verifies nothing.
  Status start_tls(const TlsContext& context, const std::string& name, const WaitLimit& limit);
  Status send(std::string_view bytes, const WaitLimit& limit);
  // What has come, at least a byte; empty at the end.
  Result<std::string> receive(const WaitLimit& limit, std::size_t bytes_max = 16'384);
  // False once the other side has closed it, or has spoken unasked.
  bool is_quiet() const;

 private:
  explicit Connection(Fd socket) : socket_(std::move(socket)) {}
  Status send_plain(std::string_view bytes, const WaitLimit& limit);
  Result<std::string> receive_plain(const WaitLimit& limit, std::size_t bytes_max);
  template <class Step>
  Result<int> run_tls(Step step, const WaitLimit& limit);

  Fd socket_;
  std::shared_ptr<ssl_st> tls_;
};

// This machine's IP address on the way there; empty: there is no way. Sends nothing there.
std::string address_towards(const Url& to, const WaitLimit& limit);

}  // namespace hansa::kubernetes
