// How much of the disk the runs of a site may take, and what their files are still needed for.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

enum class FilesNeed : std::uint8_t {
  run,       // it waits, runs, or its results are not collected yet; or it is not on record
  delivery,  // its results are collected: their chunks are kept until they are home
  people,    // some results did not come home, and their user may fetch them from here
  none,
};

struct DiskRules {
  std::uint64_t free_bytes_min = 0;                  // with less free space the site takes in nothing new
  std::uint32_t run_files_free_percent = 10;         // with less free space nothing stays that nobody needs
  std::uint64_t run_bytes_max = 0;                   // of one run; 0: no limit
  std::uint64_t guest_bytes_max = 0;                 // of a guest in a sandbox; 0: that of any run, or else its share
  Duration full_patience = std::chrono::minutes(1);  // before the results that fill the disk are given up
  std::function<FilesNeed(const RunKey&)> need;      // any thread; empty: no run is on record
  // Any thread. Volumes on the same disk that no run needs, and a call that deletes them until `bytes` are spare.
  std::function<std::uint64_t()> idle_cache_bytes = [] { return std::uint64_t{0}; };
  std::function<void(std::uint64_t bytes)> shrink_cache = [](std::uint64_t) {};
};

}  // namespace hansa
