// NodeExecs: accepts connections from the wrappers on Slurm's nodes, one for each stream into a job
// (src/node/shim/exec/exec_server.hpp).
//
// The node dials, as it does for srun, and proves itself by the run's secret. A run has a port here only while it has
// streams and shortly after. Meanwhile its wrapper keeps a spare connection open, so a service's requests cost Slurm no
// signal. Any thread. Each stream has two threads of its own, as a pod's streams have.
#pragma once

#include <list>
#include <map>
#include <mutex>
#include <thread>

#include "hansa/types/result.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa {

// "10.0.0.5", or "10.0.0.5:60001-60100" with the ports that a firewall lets through.
struct ReachAddress {
  std::string host;  // empty: every address of this machine
  unsigned first_port = 0, last_port = 0;

  static std::optional<ReachAddress> parse(std::string_view text);
};

class NodeExecs {
 public:
  explicit NodeExecs(std::string_view address) : address_(ReachAddress::parse(address).value_or(ReachAddress{})) {}
  ~NodeExecs();

  // Blocks until the wrapper has dialled. `wake` must make the wrapper read its control folder, which has the address.
  Result<int> open(int control_folder, const std::function<void()>& wake);
  // Closes the ports that have no stream and were not asked for within `idle`. A wrapper's spare connection waits 20 s.
  void close_idle_ports(std::chrono::seconds idle = std::chrono::seconds(20));

 private:
  struct Port {
    std::timed_mutex turn;
    Fd listener;
    std::chrono::steady_clock::time_point last_asked;
  };
  struct Carried {
    Fd socket;
    Channel channel;
  };

  std::shared_ptr<Port> port_of(const std::string& run);
  Fd listen() const;
  std::vector<std::string> addresses_of(const Fd& listener, bool is_same_machine) const;
  Result<int> carry(Channel channel, std::shared_ptr<Port> port);

  const ReachAddress address_;
  std::mutex mutex_;  // guards the members below
  std::map<std::string, std::shared_ptr<Port>> ports_;
  std::list<std::pair<std::weak_ptr<Carried>, std::jthread>> carried_;
};

}  // namespace hansa
