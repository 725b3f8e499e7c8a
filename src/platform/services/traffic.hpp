// Traffic: counts a service's requests, errors and refusals since the daemon started, in all and for each key.
#pragma once

#include <map>
#include <vector>

#include "src/platform/services/service_access.hpp"

namespace hansa::serving {

class Traffic {
 public:
  struct Counts {
    std::uint64_t requests = 0;
    std::uint64_t errors = 0;
    std::uint64_t refusals = 0;
  };

  void count(const std::string& key, const ServedRequest& request);

  const Counts& counts() const { return counts_; }
  const std::map<std::string, Counts>& counts_by_key() const { return counts_by_key_; }
  // The median of the latest 1,000 requests.
  std::optional<Duration> delay() const;

 private:
  Counts counts_;
  std::map<std::string, Counts> counts_by_key_;
  std::vector<Duration> delays_;
  std::size_t oldest_ = 0;
};

}  // namespace hansa::serving
