// AppOrigins: a web origin for each port of each run, and the tickets and cookies that let a browser in. Any thread.
//
// A cookie holds its user's token, encrypted. So it outlasts a restart, and each request is checked against that token.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/crypto.hpp"
#include "hansa/types/ids.hpp"

namespace hansa::gateway {

inline constexpr std::string_view app_cookie_name = "__Host-hansa";
inline constexpr std::string_view app_ticket_path = "/.hansa/enter?ticket=";

struct AppGrant {
  std::string job;
  std::string port;
  std::string authorization;  // the value of the Authorization header

  bool operator==(const AppGrant&) const = default;
};

class AppOrigins {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // `domain` is apps_domain, with or without a port.
  AppOrigins(const std::string& domain, const std::string& secret);
  // Sets the scheme and the port of the apps' URLs. Call this before the first request.
  void listens_at(std::uint16_t port, bool with_tls);
  bool are_served() const { return !scheme_.empty(); }

  // The first DNS label of the host name under which this port of this run is served.
  std::string label_of(const RunKey& run, const std::string& port) const;
  // The label in a Host header ("NAME" or "NAME:PORT"). Empty if the host is not that of a job.
  std::string label_in(std::string_view host) const;

  // Returns a URL that works once, within 30 s. It replaces the previous ticket for that label.
  std::string make_ticket(const std::string& label, const AppGrant& grant, Time now);
  // Redeems a ticket, and returns the value of the cookie to set. Returns nothing if the ticket is not valid.
  std::optional<std::string> use_ticket(const std::string& label, std::string_view ticket, Time now);
  std::optional<AppGrant> open_cookie(std::string_view value) const;

 private:
  struct Ticket {
    std::string secret;
    std::string cookie;
    Time until;
  };
  std::string seal(const AppGrant& grant) const;

  const std::string suffix_;  // ".apps.example.org"
  std::string port_;          // ":8443"
  std::string scheme_;
  const ContentHash key_;
  std::mutex mutex_;
  std::map<std::string, Ticket> tickets_;  // by label
};

}  // namespace hansa::gateway
