// StreamService: connects the streams' actor to the gateway, the transport, the backend and the site's policy.
//
// It is the transport's handler: it takes the messages about streams, and passes all others on. Any thread.
#pragma once

#include "hansa/policy.hpp"
#include "hansa/ports/backend.hpp"
#include "hansa/ports/transport.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/site/requests/ask_controller.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/streams/stream_access.hpp"
#include "src/site/streams/stream_table.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

class StreamService final : public StreamAccess, public TransportHandler, private streams::StreamWorld {
 public:
  struct Parts {
    SiteName site;
    AdapterHost& adapters;
    RunIndex& directory;
    Backend& backend;
    const std::unique_ptr<ZmqTransport>& transport;  // may be null at first; set before any peer connects
    TransportHandler& other_lanes;
    AskController controller;  // only for the labels of sites
    std::function<std::shared_ptr<const Policy>()> policy;
    std::function<void(AuditNote)> audit;
    streams::ConnectionLimits limits;
  };

  explicit StreamService(Parts parts);
  // Call it before the AdapterHost is destroyed.
  void stop() { watcher_.stop(); }

  Status may_open(const Caller& caller, const JobName& job) const override;
  Result<Fd> open(const Caller& caller, const JobName& job) override;
  void connect(const Caller& caller, const JobName& job, const std::string& port, AnswerTo<PortStream> answer) override;

  void on_frame(const SiteName& from, Lane lane, std::string_view frame) override;
  void on_link(const SiteName& peer, Lane lane, bool up) override;
  void on_link_failure(const SiteName& peer, const Reason& why) override {
    parts_.other_lanes.on_link_failure(peer, why);
  }

 private:
  Result<streams::StreamRoute> route_for(const Caller& caller, const JobName& job) const;
  // A new stream's route, share and socket pair. The caller gets `near`, and the table gets `far`.
  struct Opening {
    streams::StreamRoute route;
    Share share;
    Fd near, far;
  };
  Result<std::shared_ptr<Opening>> begin(const Caller& caller, const JobName& job);
  void tell_ready();

  bool send(const SiteName& to, std::string message) override;
  void want_lane(const SiteName& host) override;
  void watch(int socket, Handle stream, std::uint32_t events) override;
  void open_exec(const streams::StreamRoute& route, Handle stream) override;
  bool is_current(const streams::StreamRoute& route) override;
  ShareHolder holder_of_guest(const streams::StreamRoute& route) override;
  ReasonId objection_to(const streams::StreamRoute& route) override;
  void audit(AuditNote note) override { parts_.audit(std::move(note)); }

  const Parts parts_;
  Adapter<streams::StreamTable> table_;
  Adapter<> execs_;
  Shares openings_{shared_by_users(std::max<std::uint64_t>(parts_.limits.of_site, 1'024))};
  Shares unread_{shared_by_users(512u << 20)};  // bytes in the actor's mailbox, by peer
  const Fd sockets_;                            // an epoll: an actor can't wait for descriptors
  EventLoop watcher_{"stream watch"};
};

}  // namespace hansa
