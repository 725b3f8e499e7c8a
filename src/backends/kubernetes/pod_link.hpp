// PodLink: the daemon's side of one pod's connections, and all the state they may touch. The supervisor sets orders.
#pragma once

#include <sys/eventfd.h>

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/backends/kubernetes/checkpoint_shards.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/pod_link/messages.hpp"

namespace hansa::kubernetes {

class PodLink {
 public:
  struct Place {
    std::string run_folder;  // with control, work and tmp
    std::size_t index = 0;
    std::vector<std::string> volumes;
    std::string checkpoint;  // within work; empty: none
    std::uint64_t free_bytes_min = 0;
    std::shared_ptr<CheckpointShards> shards = {};  // null: the first pod has the whole checkpoint
  };
  // Called from the threads of connections.
  struct Listener {
    std::function<void(std::string instance, Report report)> on_report;
    std::function<void(Status fetched)> on_results;
  };

  PodLink(Place place, Listener listener);

  // Sets the pod's orders, except for the lease and the signals, which are read from the run's folder.
  void give(Orders orders);
  void wake() const { ::eventfd_write(wake_.get(), 1); }
  // The latest lease end that was sent to the pod, in this machine's boot time. The run may have a newer lease by now.
  std::optional<std::int64_t> longest_lease_us() const;
  void ask_for_exec(Fd stream);
  // Waits until the run's folder has the pod's current workspace. Fails if the pod is silent for `patience`.
  Status fetch_workspace(std::chrono::milliseconds patience, const std::atomic<bool>& cancelled);
  // Serves one connection of the pod, and blocks until it ends.
  void serve(Channel& channel, const Hello& hello);
  // Call this after shutting down the pod's connections. Once it returns, nothing writes to the run's folder.
  void close();

 private:
  Orders orders() const;
  void exchange(Channel& channel, const std::string& instance);
  void hear(const Report& report);
  Orders orders_for(const std::string& instance, std::int64_t pod_clock_us);
  std::optional<std::int64_t> promise_lease();
  void send_inputs(Channel& channel) const;
  void take_logs(Channel& channel) const;
  void take_checkpoint(Channel& channel) const;
  void take_workspace(Channel& channel) const;
  void take_confirmation(Channel& channel) const;
  Status take_results(Channel& channel) const;
  void await_start();
  void take_call(Channel& channel);
  std::vector<std::string> waiting_execs();
  void take_exec(Channel& channel);
  bool is_first() const { return place_.index == 0; }
  std::string folder(const char* part) const { return place_.run_folder + "/" + part; }

  const Place place_;
  const Listener listener_;
  const Fd wake_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  mutable std::mutex mutex_;
  Orders orders_;
  std::vector<std::pair<std::string, Fd>> execs_;  // streams that wait for an exec, the oldest first
  std::optional<std::int64_t> longest_lease_us_;
  std::int64_t workspace_round_ = 0;  // the boot time of the last fetch_workspace()
  Report report_;                     // the pod's latest report
  std::int64_t reported_us_ = 0;
  std::condition_variable reported_;
  std::mutex writes_logs_, writes_files_;
};

}  // namespace hansa::kubernetes
