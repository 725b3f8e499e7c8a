// The operator's settings for volumes, and the callbacks that the volume code needs from the daemon.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "hansa/types/guests/guest_command.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"
#include "src/files/volumes/volume_list.hpp"

namespace hansa::staging {

// Unpacks the image whose OCI files lie in `layout` into the empty folder `target`. Returns the bytes that it takes.
using UnpackImage = std::function<Result<std::uint64_t>(const std::string& layout, const std::string& target,
                                                        const std::atomic<bool>& stop)>;

struct VolumeOptions {
  SiteName self;
  std::string boot;          // differs after each start of the machine; one word
  std::string store_folder;  // what this site's users uploaded
  std::string cache_folder;  // what jobs read
  VolumeLimits limits{};
  std::uint64_t quota_bytes = 1ull << 40;
  std::uint64_t cache_bytes_max = 500ull << 30;
  std::uint64_t disk_free_min = 0;
  std::vector<std::string> public_names{};          // hashes, and patterns of images' names
  Duration retention = std::chrono::hours(24 * 7);  // how long an unneeded upload is kept
  Duration workspace_save = std::chrono::minutes(10);
  UnpackImage unpack_image{};
  // Runs rclone with these words in a guest's sandbox, with the network that the policy gives to that user.
  std::function<Status(const SiteName& origin, const std::string& user, GuestCommand command)> run_rclone{};
  // Called to free disk space before `bytes` are refused for lack of it. It may wait some seconds.
  std::function<void(std::uint64_t bytes)> make_room = [](std::uint64_t) {};
  // Called before make_room for an upload, to evict cached volumes. The class Volumes sets it.
  std::function<void(std::uint64_t bytes)> shrink_cache = [](std::uint64_t) {};
};

}  // namespace hansa::staging
