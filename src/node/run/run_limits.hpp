// What bounds a guest beside its cgroups and RunSpec::disk_bytes_max.
#pragma once

#include <cstdint>
#include <string>

#include "src/base/os/live_folder.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// In the folder of a run with a disk of its own: the loop file.
inline constexpr const char* disk_file = "/disk";

struct RunLimits {
  std::string disk_formatter = {};      // the path of mke2fs; empty: the daemon measures the run's folder
  std::int64_t disk_share_bytes = 0;    // it may keep these when the host's disk runs short
  std::int64_t disk_reserve_bytes = 0;  // of the host
  std::int64_t input_bytes = 0;         // do not count
  std::int64_t processes_max = 0;       // with threads; 0: no limit
  std::int64_t memory_share_mib = 0;    // of a guest that named no memory

  bool apply() const { return disk_share_bytes > 0; }
  void add_to(FieldText& out) const;
  static RunLimits from(const FieldText& in);
};

}  // namespace hansa
