// Engine: the transport's own thread. One turn: orders, frames to send, timers, then whatever the sockets have.
//
// Control goes first everywhere, and bulk one message at a time, so that a probe waits for one bulk frame at most.
#pragma once

#include <array>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "src/site/transport/authenticator.hpp"
#include "src/site/transport/listener.hpp"
#include "src/site/transport/peers.hpp"
#include "src/site/transport/reactor.hpp"
#include "src/site/transport/spare_keys.hpp"
#include "src/site/transport/transport_queue.hpp"

namespace hansa::transport {

class Engine : public ListenerEvents {
 public:
  Engine(Reactor& reactor, TransportQueue& queue);
  ~Engine() override;

  // Before run(): any number of endpoints a lane.
  Status listen(Lane lane, const std::vector<std::string>& endpoints);
  std::vector<std::string> endpoints(Lane lane) const;
  SpareKeys& spare_keys() { return spare_keys_; }

  // Returns when it is ordered to stop.
  void run();

  bool on_accepted(Lane lane, std::string_view user_id, const std::string& routing_id, Run run) override;
  void on_accepted_message(Lane lane, std::string_view user_id, std::string_view message) override;
  void on_accepted_lost(Lane lane, std::string_view user_id) override;

 private:
  void turn();
  void say_goodbye();
  Authenticator::Verdict judge(std::string_view key);
  void take_commands();
  void carry_out(Command& command);
  void collect_announced();
  bool flush(Lane lane);
  bool has_waiting() const;
  void run_timers();
  int sleep_ms() const;

  Reactor& reactor_;
  TransportQueue& queue_;
  Peers::Listeners listeners_;
  Peers peers_;
  SpareKeys spare_keys_{reactor_, peers_, listeners_};
  Authenticator authenticator_;
  std::array<std::set<std::shared_ptr<Outbox>>, lane_count> waiting_;  // with frames that are not sent yet, by lane
  bool busy_ = false;                                                  // there is more to send at once
  bool stopping_ = false;
};

}  // namespace hansa::transport
