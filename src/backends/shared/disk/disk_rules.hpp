// How much of the disk the runs of a site may take, and what their files are still needed for.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

enum class FilesNeed : std::uint8_t {
  run,       // the run waits or runs, its results are not collected yet, or it is not on record
  delivery,  // the results are collected, and their chunks are kept until they are home
  people,    // some results did not come home, and their user may fetch them from here
  none,
};

struct DiskRules {
  std::uint64_t free_bytes_min = 0;           // below this much free space, the site accepts nothing new
  std::uint32_t run_files_free_percent = 10;  // below this much free space, files that nobody needs are deleted
  std::uint64_t run_bytes_max = 0;            // the most that one run may use; 0: no limit
  std::uint64_t guest_bytes_max = 0;          // the limit of a sandboxed guest; 0: run_bytes_max or disk_share()
  // How long the disk must stay full before an ended run loses results that its origin has not collected yet.
  Duration full_patience = std::chrono::minutes(1);
  std::function<FilesNeed(const RunKey&)> need;  // any thread; empty: no run is on record
  // Returns the size of the cached volumes on this disk that no run needs. Any thread.
  std::function<std::uint64_t()> idle_cache_bytes = [] { return std::uint64_t{0}; };
  // Starts to delete cached volumes that no run needs, until the disk has room for `bytes`. Any thread.
  std::function<void(std::uint64_t bytes)> shrink_cache = [](std::uint64_t) {};
};

}  // namespace hansa
