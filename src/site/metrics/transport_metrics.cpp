#include "src/site/metrics/transport_metrics.hpp"

namespace hansa {

void watch(Metrics& metrics, const Transport& transport) {
  using Field = std::uint64_t TransportCounters::*;
  const auto count = [&](const char* name, const char* help, Field field) {
    metrics.read_counter(std::string("hansa_transport_") + name, help,
                         [&transport, field] { return static_cast<double>(transport.counters().*field); });
  };
  count("frames_sent_total", "Frames handed to connections.", &TransportCounters::frames_sent_total);
  count("frames_received_total", "Frames that came from peers.", &TransportCounters::frames_received_total);
  count("sent_bytes_total", "Bytes of frames handed to connections.", &TransportCounters::bytes_sent_total);
  count("received_bytes_total", "Bytes of frames that came from peers.", &TransportCounters::bytes_received_total);
  count("frames_dropped_total", "Frames dropped: no connection, a full queue, or a connection lost.",
        &TransportCounters::frames_dropped_total);
  count("frames_refused_total", "Messages refused: malformed, too large, or from an unknown peer.",
        &TransportCounters::frames_refused_total);
  count("handshakes_refused_total", "Connections closed before the peer was authenticated.",
        &TransportCounters::handshakes_refused_total);
}

void watch_peers(Metrics& metrics, const ZmqTransport& transport) {
  const auto count = [&](const char* name, const char* help, hansa::transport::Direction direction) {
    metrics.read_counters(name, help, "peer", [&transport, direction] {
      std::map<std::string, double> values;
      for (const auto& [peer, bytes] : transport.bytes_by_peer(direction))
        values[peer.value] = static_cast<double>(bytes);
      return values;
    });
  };
  count("hansa_peer_sent_bytes_total", "Bytes sent to each peer.", hansa::transport::Direction::out);
  count("hansa_peer_received_bytes_total", "Bytes received from each peer.", hansa::transport::Direction::in);
}

}  // namespace hansa
