// GuestRoom: gives each guest a limit of disk space, and finds the guests that must be ended for using too much.
//
// A guest without a disk of its own (guest_disk.hpp) is measured against its limit. And once half of the host's reserve
// is used up, the guest that is furthest above its guaranteed share is ended. Until then, a session above its
// limit is warned first (disk_warning.hpp).
//
// Files that the site may delete count as free: those of ended runs, and cached volumes that no run needs. They are
// deleted as guests fill the disk.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/disk/run_disk.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

class GuestRoom {
 public:
  // Finds the guests that an earlier daemon started. Both arguments must outlive this object.
  GuestRoom(const BackendSettings& settings, const RunFolders& folders);

  // Sets the limits of disk space and processes, and notes the memory share. Fails if the job asks for more disk space
  // than it can get. Any thread.
  Status bound(const StartRun& command, RunSpec& spec) const;
  // Starts to watch a guest. Call this once its folder is laid out. Any thread.
  void watch(const RunKey& run, const RunSpec& spec);
  void release(const RunKey& run);
  bool has_guests() const;
  bool has(const RunKey& run) const;
  // The time in which no guest can exceed its limit or fill the disk. Call it after overdrawn().
  std::chrono::milliseconds safe_pause() const;
  // Deletes files that were counted as free, before the guests need their space. Returns the space that the disk then
  // has, for overdrawn(). With ample `space`, this makes no call on the file system.
  DiskSpace keep_ahead(const DiskSpace& space) const;
  // Returns the guests to end. One thread at a time. Measures only when free space has fallen, or every few seconds.
  std::vector<std::pair<RunKey, StopRequest>> overdrawn(std::uint64_t free_bytes);

 private:
  using Clock = std::chrono::steady_clock;
  struct Guest {
    std::int64_t bytes_max = 0;
    RunLimits limits;
    bool is_on_shared_disk = false;
    bool is_session = false;
    // On a shared file system, the guest is measured again when filled_bytes_ or the clock reaches these.
    std::uint64_t due_at_filled = 0;
    Clock::time_point due_at{};
    std::uint64_t full_at_filled = 0;  // it can't be above its limit before filled_bytes_ reaches this
  };

  struct Deletable {
    std::uint64_t bytes = 0;
    std::uint64_t free_bytes = 0;  // the disk's free space when `bytes` was measured
    Clock::time_point at{};
  };

  std::uint64_t deletable_bytes(std::uint64_t free_bytes) const;
  bool is_over(const RunKey& run) const;
  std::map<RunKey, Guest> guests_to_measure(bool is_short);
  void postpone(Guest& guest, std::int64_t used_bytes) const;
  bool keep_warning(const RunKey& run, bool is_above) const;
  bool is_time_to_measure(std::uint64_t free_bytes);

  const BackendSettings& settings_;
  const RunFolders& folders_;
  mutable std::mutex mutex_;
  std::map<RunKey, Guest> guests_;
  std::uint64_t free_bytes_measured_ = 0;
  Clock::time_point measured_at_{};
  std::uint64_t filled_bytes_ = 0;  // how much anybody has written to the disk since the start; under mutex_
  mutable std::mutex measuring_;    // guards the two members below
  mutable RunDisk disk_{folders_, settings_.disk};
  mutable Deletable deletable_;
};

}  // namespace hansa
