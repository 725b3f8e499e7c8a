// Metrics of the daemon's machine: its memory, and the disk of the state folder.
#pragma once

#include <cstdint>
#include <string>

#include "src/site/metrics/metrics.hpp"

namespace hansa {

// `disk_free_min` is the free space below which the site accepts no new work.
void watch_machine(Metrics& metrics, const std::string& state_folder, std::uint64_t disk_free_min);

}  // namespace hansa
