// ClaimIndex: which volumes are in the site's PersistentVolumeClaim. The daemon can't mount the claim, so it keeps a
// small file for each volume. Pods check the claim themselves, so a wrong entry delays a job but gives it no bad data.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace hansa::kubernetes {

struct ClaimedVolume {
  std::string name;    // the name of the volume's folder in the claim
  std::string source;  // its folder in the daemon's cache
  std::uint64_t bytes = 0;
};

class ClaimIndex {
 public:
  explicit ClaimIndex(std::string folder) : folder_(std::move(folder)) {}

  bool is_whole(const std::string& name) const;
  // Writes the volume's entry, and marks the volume as used now.
  void note(const ClaimedVolume& volume, bool whole) const;
  void forget(const std::string& name) const;
  // Picks unused volumes to delete: incomplete ones, those gone from the cache, then the oldest to free `room_bytes`.
  std::vector<ClaimedVolume> to_remove(const std::set<std::string>& in_use, std::uint64_t room_bytes) const;

 private:
  const std::string folder_;
};

}  // namespace hansa::kubernetes
