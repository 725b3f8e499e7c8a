// A request of a running job to its origin, on its way from the run's wrapper to the daemon and back.
//
// The two may be on different machines, so a request is a file NAME.call in the folder of calls, with the fields `run`,
// `secret` and `request`. The daemon replaces its content by the field `response`, and the wrapper removes it.
#pragma once

#include <chrono>
#include <string>

namespace hansa {

inline constexpr std::size_t call_bytes_max = (4u << 20) + (32u << 10);  // a chunk with its headers
inline constexpr std::chrono::seconds call_patience{330};                // a long poll lasts 300 s

// An HTTP response that says so. The text needs no escapes.
inline std::string failed_call(const std::string& text) {
  const auto body = R"({"status":503,"kind":"unreachable","detail":")" + text + "\"}";
  return "HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/problem+json\r\nContent-Length: " +
         std::to_string(body.size()) + "\r\n\r\n" + body;
}

}  // namespace hansa
