#include "src/clients/command/http/response_reader.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string_view>
#include <utility>

#include "hansa/types/letter_case.hpp"
#include "src/base/text/split.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t head_bytes_max = 64U << 10U;
constexpr std::size_t line_bytes_max = 8U << 10U;

template <class Number>
bool parse(std::string_view text, Number& into, int base) {
  const auto* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, into, base);
  return !text.empty() && error == std::errc{} && stopped == end;
}

bool parse_head(std::string_view head, Reply& reply) {
  reply = {};
  if (!head.starts_with("HTTP/1.") || head.size() < 12 || !parse(head.substr(9, 3), reply.status, 10)) return false;
  for (auto line_end = head.find("\r\n"); line_end != std::string_view::npos; line_end = head.find("\r\n")) {
    head.remove_prefix(line_end + 2);
    const auto line = head.substr(0, head.find("\r\n"));
    const auto colon = line.find(':');
    if (colon != std::string_view::npos)
      reply.headers[in_lower_case(line.substr(0, colon))] = trimmed(line.substr(colon + 1));
  }
  return true;
}

std::string header(const Reply& reply, const std::string& name) {
  const auto found = reply.headers.find(name);
  return found == reply.headers.end() ? "" : in_lower_case(found->second);
}

}  // namespace

void ResponseReader::reset() {
  buffer_.clear();
  over_ = false;
}

bool ResponseReader::read(Reply& reply) {
  do {
    if (!read_head(reply)) return false;
    if (reply.status == 101) return reply.body.swap(buffer_), true;
  } while (reply.status < 200);  // "100 Continue" and its like come before the answer
  over_ = header(reply, "connection") == "close";
  return read_body(reply);
}

bool ResponseReader::read_head(Reply& reply) {
  std::size_t end = 0;
  while ((end = buffer_.find("\r\n\r\n")) == std::string::npos) {
    if (buffer_.size() > head_bytes_max || !receive_(buffer_)) return false;
  }
  const bool is_http = parse_head(std::string_view(buffer_).substr(0, end), reply);
  buffer_.erase(0, end + 4);
  return is_http;
}

bool ResponseReader::read_body(Reply& reply) {
  if (reply.status == 204 || reply.status == 304) return true;
  if (header(reply, "transfer-encoding").ends_with("chunked")) return read_chunks(reply.body);
  const auto length = reply.headers.find("content-length");
  if (length == reply.headers.end()) return read_rest(reply.body);
  std::size_t bytes = 0;
  return parse(length->second, bytes, 10) && read_sized(bytes, reply.body);
}

bool ResponseReader::read_sized(std::size_t length, std::string& body) {
  while (buffer_.size() < length) {
    if (!receive_(buffer_)) return false;
  }
  if (body.empty() && buffer_.size() == length) {
    body = std::exchange(buffer_, {});
  } else {
    body.append(buffer_, 0, length);
    buffer_.erase(0, length);
  }
  return true;
}

// Reads HTTP's chunked encoding: a size in hex, the bytes, and a line end. Trailers may follow the empty last chunk.
bool ResponseReader::read_chunks(std::string& body) {
  std::string line;
  while (true) {
    std::size_t bytes = 0;
    if (!read_line(line) || !parse(trimmed(std::string_view(line).substr(0, line.find(';'))), bytes, 16)) return false;
    if (bytes == 0) break;
    if (!read_sized(bytes, body) || !read_line(line) || !line.empty()) return false;
  }
  do {
    if (!read_line(line)) return false;
  } while (!line.empty());
  return true;
}

bool ResponseReader::read_rest(std::string& body) {
  while (receive_(buffer_)) {
  }
  body = std::exchange(buffer_, {});
  over_ = true;
  return true;
}

bool ResponseReader::read_line(std::string& line) {
  std::size_t end = 0;
  while ((end = buffer_.find("\r\n")) == std::string::npos) {
    if (buffer_.size() > line_bytes_max || !receive_(buffer_)) return false;
  }
  line = buffer_.substr(0, end);
  buffer_.erase(0, end + 2);
  return true;
}

}  // namespace hansa::client
