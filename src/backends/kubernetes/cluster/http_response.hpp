// HttpResponse: reads one response of HTTP/1.1 as its bytes come.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::kubernetes {

class HttpResponse {
 public:
  HttpResponse();
  ~HttpResponse();

  // Empty `bytes` are the end of the connection.
  Status add(std::string_view bytes);
  bool is_whole() const;
  bool keeps_connection() const;

  int status = 0;  // 0 until the head is read
  std::string retry_after;
  std::string body;  // so far; the reader may take from it

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
  std::string unread_;
};

}  // namespace hansa::kubernetes
