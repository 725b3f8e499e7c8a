#include "src/platform/services/traffic.hpp"

#include <algorithm>

namespace hansa::serving {

void Traffic::count(const ServedRequest& request) {
  constexpr std::size_t delays_kept = 1'000;
  const std::lock_guard lock(mutex_);
  ++counts_.requests;
  counts_.errors += request.has_failed ? 1 : 0;
  if (!request.delay) return;
  if (delays_.size() < delays_kept) return delays_.push_back(*request.delay);
  delays_[oldest_++ % delays_kept] = *request.delay;
}

Traffic::Figures Traffic::figures() const {
  const std::lock_guard lock(mutex_);
  auto figures = counts_;
  auto delays = delays_;
  std::ranges::sort(delays);
  if (!delays.empty()) figures.delay = delays[delays.size() / 2];
  return figures;
}

}  // namespace hansa::serving
