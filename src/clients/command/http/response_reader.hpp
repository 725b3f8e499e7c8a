// One HTTP response after another, read from a connection: with a length, in chunks as proxies send them, or up to the
// connection's end.
#pragma once

#include <functional>
#include <string>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

class ResponseReader {
 public:
  // `receive` appends what comes next; false when the connection is over.
  using Receive = std::function<bool(std::string& bytes)>;
  explicit ResponseReader(Receive receive) : receive_(std::move(receive)) {}

  // False when the connection ended before the response did, or what came is no HTTP.
  bool read(Reply& reply);
  // Whether the connection can serve no further request after the last response.
  bool connection_is_over() const { return over_; }
  // For a new connection.
  void reset();

 private:
  bool read_head(Reply& reply);
  bool read_body(Reply& reply);
  bool read_sized(std::size_t length, std::string& body);
  bool read_chunks(std::string& body);
  bool read_rest(std::string& body);
  // Without its end of line.
  bool read_line(std::string& line);

  const Receive receive_;
  std::string buffer_;
  bool over_ = false;
};

}  // namespace hansa::client
