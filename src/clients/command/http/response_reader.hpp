// Reads HTTP responses from a connection. A body may have a length, come in chunks, or last until the connection ends.
#pragma once

#include <functional>
#include <string>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

class ResponseReader {
 public:
  // Appends the next bytes from the connection. Returns false when the connection has ended.
  using Receive = std::function<bool(std::string& bytes)>;
  explicit ResponseReader(Receive receive) : receive_(std::move(receive)) {}

  // False when the connection ended before the response did, or what came is no HTTP.
  bool read(Reply& reply);
  bool connection_is_over() const { return over_; }
  // Discards the state of the previous connection, so that a new one can be read.
  void reset();

 private:
  bool read_head(Reply& reply);
  bool read_body(Reply& reply);
  bool read_sized(std::size_t length, std::string& body);
  bool read_chunks(std::string& body);
  bool read_rest(std::string& body);
  bool read_line(std::string& line);

  const Receive receive_;
  std::string buffer_;
  bool over_ = false;
};

}  // namespace hansa::client
