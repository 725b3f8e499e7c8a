// What bounds a guest beside its cgroups and RunSpec::disk_bytes_max.
#pragma once

#include <cstdint>
#include <string>

#include "src/base/os/live_folder.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// The loop file of a run that has a disk of its own, relative to the run's folder.
inline constexpr const char* disk_file = "/disk";

struct RunLimits {
  std::string disk_formatter = {};      // the path of mke2fs; empty: the daemon measures the run's folder
  std::int64_t disk_share_bytes = 0;    // what the guest may keep when the host's disk runs short
  std::int64_t disk_reserve_bytes = 0;  // what must stay free on the host's disk
  std::int64_t input_bytes = 0;         // the size of the inputs, which do not count as use
  std::int64_t processes_max = 0;       // with threads; 0: no limit
  std::int64_t memory_share_mib = 0;    // the memory given to a guest that requested none

  bool apply() const { return disk_share_bytes > 0; }
  void add_to(FieldText& out) const;
  static RunLimits from(const FieldText& in);
};

}  // namespace hansa
