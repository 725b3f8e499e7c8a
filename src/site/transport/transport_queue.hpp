// TransportQueue: hands frames and commands of other threads to the transport's own thread.
//
// A sender touches one outbox and, for the first frame since the transport's thread last looked, one list. The thread
// is woken by a system call only when it sleeps, so that a busy one takes many frames for one wake.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <variant>
#include <vector>

#include "hansa/ports/transport.hpp"
#include "src/base/os/fd.hpp"
#include "src/site/transport/bandwidth.hpp"
#include "src/site/transport/outbox.hpp"
#include "src/site/transport/poller.hpp"

namespace hansa::transport {

struct SetPeers {
  std::vector<PeerAddress> peers;
};
struct CutOff {
  SiteName peer;
  std::uint32_t for_how_long_ms = 0;
};
struct Redial {
  SiteName peer;
};
struct KeepStreamLane {
  SiteName peer;
  std::chrono::milliseconds time{0};
};
struct SetBandwidth {
  BandwidthCaps caps;
};
struct Stop {};
using Command = std::variant<SetPeers, SetBandwidth, CutOff, Redial, KeepStreamLane, Stop>;

class TransportQueue : public Pollable {
 public:
  TransportQueue();

  // Any thread.
  bool send(const SiteName& to, Lane lane, std::string frame, Haste haste);
  void post(Command command);

  // The transport's thread.
  int fd() const { return wake_.get(); }
  void list(const SiteName& site, Lane lane, std::shared_ptr<Outbox> outbox);
  void unlist(const SiteName& site);
  std::vector<Command> commands();
  // Outboxes with frames that were not there before.
  std::vector<std::shared_ptr<Outbox>> announced();
  // Says that the thread is about to sleep; false when there is news and it must not.
  bool may_sleep();
  void awake() { asleep_ = false; }
  bool serve() override;

 private:
  using Outboxes = std::array<std::shared_ptr<Outbox>, lane_count>;
  std::shared_ptr<Outbox> outbox_of(const SiteName& site, Lane lane) const;
  void tell();

  Fd wake_;
  std::atomic<bool> news_{false};
  std::atomic<bool> asleep_{false};
  mutable std::shared_mutex directory_mutex_;
  std::map<SiteName, Outboxes> directory_;
  std::mutex news_mutex_;
  std::vector<std::shared_ptr<Outbox>> announced_;
  std::vector<Command> commands_;
};

}  // namespace hansa::transport
