// EventFile: keeps the recent events of an EventRing on disk, so that they outlast a restart of the daemon.
//
// An adapter appends each event as a line of JSON, a moment later and without fsync. Once the file has as many lines as
// the ring can hold, it is renamed to PATH.old. Lines that can't be read are skipped.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "src/base/os/adapter.hpp"
#include "src/gateway/event_ring.hpp"

namespace hansa::gateway {

class EventFile {
 public:
  // Restores the saved events into `ring`, which is still empty and outlives this object.
  EventFile(std::string path, EventRing& ring, AdapterHost& host);
  // Saves the remaining events. The AdapterHost must have stopped by then.
  ~EventFile();
  EventFile(const EventFile&) = delete;
  EventFile& operator=(const EventFile&) = delete;

  // Has the ring's new events written in the background. Any thread; never blocks.
  void save_soon();

 private:
  void save();

  const std::string path_;
  const EventRing& ring_;
  std::size_t lines_ = 0;    // in the newer file
  std::uint64_t saved_ = 0;  // the number of the last event on disk
  std::atomic<bool> is_due_ = false;
  Adapter<> adapter_;
};

}  // namespace hansa::gateway
