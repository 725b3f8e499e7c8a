// BulkLane: sends staging's messages on the transport's lane for large data, and sets the priority of each.
#pragma once

#include <memory>

#include "src/site/staging/seams.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

class BulkLane final : public staging::BulkSender {
 public:
  // `transport` is null until the transport has started, and nothing is sent until then.
  explicit BulkLane(std::unique_ptr<ZmqTransport>& transport) : transport_(transport) {}
  bool send(const SiteName& to, BulkMessage message) override;
  bool is_receiving_from(const SiteName& peer) const override {
    return transport_ && transport_->is_receiving_from(peer);
  }

 private:
  std::unique_ptr<ZmqTransport>& transport_;
};

}  // namespace hansa
