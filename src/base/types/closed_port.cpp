#include "hansa/types/closed_port.hpp"

#include "messages/health.hpp"
#include "messages/outlook.hpp"
#include "messages/stalls.hpp"

namespace hansa {

Reason reason_of(const ClosedPort& port) {
  if (port.is_stalled) return {ReasonCode::files_stalled, {{"site", port.site.value}}};
  const auto number = port.endpoint.substr(port.endpoint.rfind(':') + 1);
  return {ReasonCode::files_port_closed,
          {{"site", port.site.value}, {"port", number.empty() ? "none" : number}, {"endpoint", port.endpoint}}};
}

Reason advice_on(const ClosedPort& port) {
  if (port.is_stalled) return {ReasonCode::next_files_pass, {{"site", port.site.value}}};
  if (port.endpoint.empty()) return {ReasonCode::next_files_address, {{"site", port.site.value}}};
  return {ReasonCode::next_files_port, {{"site", port.site.value}, {"endpoint", port.endpoint}}};
}

Reason problem_of(const SiteName& peer, const ClosedPort& port) {
  if (port.is_stalled) return {ReasonCode::no_files_pass, {{"peer", peer.value}}};
  if (port.endpoint.empty()) return {ReasonCode::no_files_address, {{"peer", peer.value}}};
  return {ReasonCode::no_files_travel, {{"peer", peer.value}, {"site", port.site.value}, {"endpoint", port.endpoint}}};
}

}  // namespace hansa
