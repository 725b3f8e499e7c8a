#include "src/site/config/disk_limits.hpp"

#include <algorithm>
#include <filesystem>

#include "src/base/os/nearest_existing.hpp"

namespace hansa {

DiskSizes disks_of(const SiteConfig& config) {
  const auto size_at = [](const std::string& folder) -> std::uint64_t {
    std::error_code error;
    const auto space = std::filesystem::space(nearest_existing(folder), error);
    return error ? 0 : space.capacity >> 30 << 30;
  };
  const auto shared = config.backend.traits().runs_folder;
  return {size_at(config.state), size_at(shared.empty() ? config.state : shared)};
}

// One run's results get at most a third of the disk, since they are stored twice (as files and as chunks), and 4/9 of
// the chunk store, which one organisation may fill. On a cluster's shared file system the volume cache gets only a
// tenth, because others use most of that space.
void fit_limits_to(const DiskSizes& disks, SiteConfig& config, const std::function<bool(std::string_view)>& is_given) {
  constexpr std::uint64_t result_bytes_max = std::uint64_t{256} << 30;  // a file's list of chunks must fit a message
  const auto raise = [&](std::string_view key, std::uint64_t& limit, std::uint64_t bytes) {
    if (!is_given(key)) limit = std::max(limit, bytes);
  };
  auto& limits = config.limits;
  auto& volumes = config.volumes;
  raise("limits.chunk_store_bytes_max", limits.chunk_store_bytes_max, disks.of_state / 4 * 3);
  raise("limits.output_bytes_max", limits.output_bytes_max,
        std::min({disks.of_state / 3, limits.chunk_store_bytes_max / 9 * 4, result_bytes_max}));
  raise("volumes.quota_bytes", volumes.quota_bytes, disks.of_state / 2);
  const bool is_shared = !config.backend.traits().runs_folder.empty();
  raise("volumes.cache_bytes_max", volumes.cache_bytes_max, disks.of_cache / (is_shared ? 10 : 2));
  if (!is_given("volumes.bytes_max")) volumes.bytes_max = volumes.cache_bytes_max / 20 * 19;
}

}  // namespace hansa
