// What the machine has left for the daemon, as metrics: memory, and the disk of its state folder.
#pragma once

#include <cstdint>
#include <string>

#include "src/site/metrics/metrics.hpp"

namespace hansa {

// `disk_free_min`: below it the site takes in no new work.
void watch_machine(Metrics& metrics, const std::string& state_folder, std::uint64_t disk_free_min);

}  // namespace hansa
