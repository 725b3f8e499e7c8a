#include "hansa/types/closed_port.hpp"

#include "messages/outlook.hpp"

namespace hansa {

Reason reason_of(const ClosedPort& port) {
  const auto number = port.endpoint.substr(port.endpoint.rfind(':') + 1);
  return {ReasonCode::files_port_closed,
          {{"site", port.site.value}, {"port", number.empty() ? "none" : number}, {"endpoint", port.endpoint}}};
}

Reason advice_on(const ClosedPort& port) {
  if (port.endpoint.empty()) return {ReasonCode::next_files_address, {{"site", port.site.value}}};
  return {ReasonCode::next_files_port, {{"site", port.site.value}, {"endpoint", port.endpoint}}};
}

}  // namespace hansa
