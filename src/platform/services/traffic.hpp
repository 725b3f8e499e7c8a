// Traffic: counts a service's requests and errors since the daemon started. Any thread.
#pragma once

#include <mutex>
#include <vector>

#include "src/platform/services/service_access.hpp"

namespace hansa::serving {

class Traffic {
 public:
  struct Figures {
    std::uint64_t requests = 0;
    std::uint64_t errors = 0;
    std::optional<Duration> delay;  // the median of the latest 1,000 requests
  };

  void count(const ServedRequest& request);
  Figures figures() const;

 private:
  mutable std::mutex mutex_;
  Figures counts_;
  std::vector<Duration> delays_;
  std::size_t oldest_ = 0;
};

}  // namespace hansa::serving
