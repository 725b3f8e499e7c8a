// CentreRelay: a centre's handler of the transport. It hands files and streams of passed runs to two actors, and all
// other frames to the site itself. None of these bytes pass the controller or the disk.
//
// Contract: docs/contributors/protocol/11-centres.md.
#pragma once

#include <functional>
#include <memory>

#include "src/site/centre/passage_index.hpp"
#include "src/site/centre/stream_relay.hpp"
#include "src/site/staging/seams.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

namespace centre {
class BulkRelay;
}

class CentreRelay final : public TransportHandler, private centre::StreamLanes {
 public:
  struct Parts {
    SiteName site;
    AdapterHost& adapters;
    const PassageIndex& passages;
    const std::unique_ptr<ZmqTransport>& transport;  // may be null at first; set before any peer connects
    staging::BulkSender& bulk;
    TransportHandler& own;
    std::function<bool(const RunKey&)> is_own;  // a job or run from before the site became a centre
  };

  explicit CentreRelay(Parts parts);

  void on_frame(const SiteName& from, Lane lane, std::string_view frame) override;
  void on_link(const SiteName& peer, Lane lane, bool up) override;
  void on_link_failure(const SiteName& peer, const Reason& why) override { parts_.own.on_link_failure(peer, why); }

 private:
  // Returns false for a frame that concerns the site itself.
  bool take_bulk(const SiteName& from, std::string_view frame);

  bool send(const SiteName& to, std::string message) override;
  void want_lane(const SiteName& host) override;
  bool is_own(const RunKey& run) override { return parts_.is_own(run); }
  void pass_to_site(const SiteName& from, std::string_view message) override;

  const Parts parts_;
  Adapter<centre::BulkRelay> bulk_;
  Adapter<centre::StreamRelay> streams_;
  Shares unread_{shared_by_users(512u << 20)};  // bytes in the actors' mailboxes, by peer
};

}  // namespace hansa
