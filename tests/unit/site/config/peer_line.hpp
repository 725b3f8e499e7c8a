// Writes the form that parse_peer() reads.
#pragma once

#include "src/base/keys/key_text.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

inline std::string peer_line(const PeerConfig& peer) {
  std::string text = "name=" + peer.address.site.value;
  for (const auto& endpoint : peer.address.endpoints) text += ",endpoint=" + endpoint;
  for (const auto& endpoint : peer.address.bulk_endpoints) text += ",bulk=" + endpoint;
  return text + ",transport_key=" + key_text(peer.address.key) + ",identity_key=" + key_text(peer.identity);
}

}  // namespace hansa
