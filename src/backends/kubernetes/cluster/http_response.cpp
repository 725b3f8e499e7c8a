#include "src/backends/kubernetes/cluster/http_response.hpp"

// Beast 1.74 asserts wrongly when the end of an empty chunked body comes in pieces.
#define BOOST_DISABLE_ASSERTS
#include <boost/beast/http/basic_parser.hpp>
#include <limits>

namespace hansa::kubernetes {

namespace http = boost::beast::http;

class HttpResponse::Parser final : public http::basic_parser<false> {
 public:
  explicit Parser(HttpResponse& response) : response_(response) {
    eager(true);
    header_limit(65'536);
    body_limit(std::numeric_limits<std::uint64_t>::max());  // a watch has no end
  }

 private:
  using Text = boost::beast::string_view;
  using Code = boost::beast::error_code;

  void on_response_impl(int code, Text, int, Code&) override { code_ = code; }
  void on_field_impl(http::field name, Text, Text value, Code&) override {
    if (name == http::field::retry_after) response_.retry_after.assign(value.data(), value.size());
  }
  void on_header_impl(Code&) override { response_.status = code_; }
  std::size_t on_body_impl(Text bytes, Code&) override {
    response_.body.append(bytes.data(), bytes.size());
    return bytes.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text bytes, Code& error) override { return on_body_impl(bytes, error); }

  void on_request_impl(http::verb, Text, Text, int, Code&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
  void on_finish_impl(Code&) override {}

  HttpResponse& response_;
  int code_ = 0;
};

HttpResponse::HttpResponse() : parser_(std::make_unique<Parser>(*this)) {}
HttpResponse::~HttpResponse() = default;

Status HttpResponse::add(std::string_view bytes) {
  boost::beast::error_code error;
  if (bytes.empty()) {
    if (status != 0) parser_->put_eof(error);
    return is_whole() ? success() : unreachable("it closed the connection");
  }
  unread_ += bytes;
  while (!unread_.empty() && !is_whole() && !error)
    unread_.erase(0, parser_->put(boost::asio::const_buffer(unread_.data(), unread_.size()), error));
  if (!error || (error == http::error::need_more && unread_.size() < (1u << 20))) return success();
  return corrupt("its answer is not HTTP: " + error.message());
}

bool HttpResponse::is_whole() const {
  return parser_->is_done();
}

bool HttpResponse::keeps_connection() const {
  return is_whole() && parser_->keep_alive() && unread_.empty();
}

}  // namespace hansa::kubernetes
