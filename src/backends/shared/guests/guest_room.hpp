// GuestRoom: gives each guest its disk space, and finds those that must end for it.
//
// A guest without a disk of its own (guest_disk.hpp) is measured against its limit. And once half of the host's reserve
// is gone, the guest ends that is furthest above the part that was sure to it.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/run/run_spec.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

class GuestRoom {
 public:
  // Finds the guests of an earlier daemon. Both outlive this.
  GuestRoom(const BackendSettings& settings, const RunFolders& folders);

  // Sets the limits of disk space and processes, and notes the memory share. Any thread.
  void bound(const StartRun& command, RunSpec& spec) const;
  // Once the run is laid out. Any thread.
  void watch(const RunKey& run, const RunSpec& spec);
  void release(const RunKey& run);
  bool has_guests() const;
  // One thread at a time. Measures only when free space has fallen, or every few seconds.
  std::vector<std::pair<RunKey, StopRequest>> overdrawn();

 private:
  using Clock = std::chrono::steady_clock;
  struct Guest {
    std::int64_t bytes_max = 0;
    RunLimits limits;
  };

  bool is_over(const RunKey& run) const;
  std::map<RunKey, Guest> live_guests();
  bool is_time_to_measure(std::uint64_t free_bytes);

  const BackendSettings& settings_;
  const RunFolders& folders_;
  mutable std::mutex mutex_;
  std::map<RunKey, Guest> guests_;
  std::uint64_t free_bytes_measured_ = 0;
  Clock::time_point measured_at_{};
};

}  // namespace hansa
