// How often a site reads all nodes and jobs of its cluster.
#pragma once

#include <algorithm>
#include <cstddef>

#include "src/backends/slurm/slurm_settings.hpp"

namespace hansa::slurm {

// The site's reason for needing fresh data about the cluster, from the least urgent to the most.
enum class Interest : std::uint8_t { bids, waiting_runs, lent_runs };

// An operator who sets poll_max_ms below its default wants to see every change that soon, even at an idle site.
inline bool polls_eagerly(const SlurmSettings& settings) {
  return settings.poll_max < SlurmSettings().poll_max;
}

// The least time between two readings of the cluster. `lines` is the number of nodes and jobs in the last one.
inline Duration pause_between_readings(const SlurmSettings& settings, std::size_t lines, Interest interest) {
  const Duration by_size =
      std::min<Duration>(static_cast<std::int64_t>(lines) * std::chrono::milliseconds(2), std::chrono::minutes(5));
  if (interest == Interest::lent_runs || polls_eagerly(settings)) return std::min(by_size, settings.poll_max);
  return interest == Interest::waiting_runs ? by_size : std::max<Duration>(by_size, std::chrono::minutes(1));
}

}  // namespace hansa::slurm
