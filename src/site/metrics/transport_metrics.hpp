// What the transport counts, as metrics: hansa_transport_….
#pragma once

#include "hansa/ports/transport.hpp"
#include "src/site/metrics/metrics.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

// `transport` must outlive every call of `metrics.text()`.
void watch(Metrics& metrics, const Transport& transport);
void watch_peers(Metrics& metrics, const ZmqTransport& transport);

}  // namespace hansa
