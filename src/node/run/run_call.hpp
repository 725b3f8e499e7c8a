// A request of a running job to its origin, on its way from the run's wrapper to the daemon and back.
//
// The two may be on different machines, so a request is a file NAME.call in the folder of calls, with the fields `run`,
// `secret` and `request`. The daemon replaces its content by the field `response`, and the wrapper removes it.
#pragma once

#include <chrono>
#include <string>

namespace hansa {

inline constexpr std::size_t call_bytes_max = (4u << 20) + (32u << 10);  // a chunk with its headers
// A centre adds this header to each call that it passes on, so the job's host can't leave it out.
inline constexpr std::string_view through_centre_header = "\r\nHansa-Through-Centre: 1";
inline constexpr std::chrono::seconds call_patience{330};  // a long poll lasts 300 s

// Builds an HTTP error response with a problem+json body. `text` is not escaped, so it must be safe in a JSON string.
inline std::string call_problem(const std::string& status, const std::string& kind, const std::string& text) {
  const auto body = R"({"status":)" + status.substr(0, 3) + R"(,"kind":")" + kind + R"(","detail":")" + text + "\"}";
  return "HTTP/1.1 " + status +
         "\r\nContent-Type: application/problem+json\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         body;
}

inline std::string failed_call(const std::string& text) {
  return call_problem("503 Service Unavailable", "unreachable", text);
}

}  // namespace hansa
