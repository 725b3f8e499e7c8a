// How the daemon uses its links: proxies, who goes first, caps, and bytes by peer.
#include "protocol/wire/codec.hpp"
#include "src/bin/hansad/daemon_parts.hpp"

namespace hansa {
namespace {

Haste haste_of_bulk(const BulkMessage& message) {
  const auto by_size = [](const std::string& bytes) {
    return bytes.size() > staging::small_chunk_bytes_max ? Haste::background : Haste::ordinary;
  };
  if (const auto* chunk = std::get_if<ChunkData>(&message)) return by_size(chunk->zstd);
  if (const auto* file = std::get_if<FileData>(&message)) return by_size(file->zstd);
  const bool asks_for_files = std::holds_alternative<ChunkGet>(message) || std::holds_alternative<VolumeGet>(message) ||
                              std::holds_alternative<FileGet>(message);
  return asks_for_files ? Haste::ordinary : Haste::urgent;
}

}  // namespace

bool BulkLane::send(const SiteName& to, BulkMessage message) {
  const auto haste = haste_of_bulk(message);
  return transport_ &&
         transport_->send(to, Lane::bulk, encode_frame(spoken_versions.oldest, std::move(message)), haste);
}

void Daemon::Parts::find_proxies() {
  const auto& wanted = config.link;
  proxies.proxy = parse_proxy(wanted.proxy);
  if (!proxies.proxy && wanted.proxy_from_environment) {
    auto found = proxies_of_environment();
    if (!found) return log_event(LogSeverity::warn, "proxy", {{"text", found.error().text}});
    proxies = std::move(*found);
  }
  proxies.exempt.insert(proxies.exempt.end(), wanted.no_proxy.begin(), wanted.no_proxy.end());
  if (proxies.proxy) log_event(LogSeverity::info, "proxy", {{"endpoint", proxies.proxy->endpoint}});
}

void Daemon::Parts::cap_bandwidth(const std::shared_ptr<const Policy>& rules) {
  transport->set_bandwidth(
      [this, rules](const SiteName& peer) { return rules ? rules->bandwidth_max(peer, clock.now().wall) : 0; });
}

void Daemon::Parts::watch_peers() {
  const auto count = [this](const char* name, const char* help, hansa::transport::Direction direction) {
    metrics.read_counters(name, help, "peer", [this, direction] {
      std::map<std::string, double> values;
      for (const auto& [peer, bytes] : transport->bytes_by_peer(direction))
        values[peer.value] = static_cast<double>(bytes);
      return values;
    });
  };
  count("hansa_peer_sent_bytes_total", "Bytes sent to each peer.", hansa::transport::Direction::out);
  count("hansa_peer_received_bytes_total", "Bytes received from each peer.", hansa::transport::Direction::in);
}

}  // namespace hansa
