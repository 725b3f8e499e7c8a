// ClaimIndex: which volumes lie in the site's volume claim. The daemon can't mount the claim, so it keeps a small file
// for each. Pods check what it says: a wrong entry costs a start, and never gives a job half of its data.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace hansa::kubernetes {

struct ClaimedVolume {
  std::string name;    // of its folder in the claim
  std::string source;  // its folder in the daemon's cache
  std::uint64_t bytes = 0;
};

class ClaimIndex {
 public:
  explicit ClaimIndex(std::string folder) : folder_(std::move(folder)) {}

  bool is_whole(const std::string& name) const;
  // Also counts as a use.
  void note(const ClaimedVolume& volume, bool whole) const;
  void forget(const std::string& name) const;
  // Those that are unfinished or have left the cache, and the least recently used until `room_bytes` are freed.
  std::vector<ClaimedVolume> to_remove(const std::set<std::string>& in_use, std::uint64_t room_bytes) const;

 private:
  const std::string folder_;
};

}  // namespace hansa::kubernetes
