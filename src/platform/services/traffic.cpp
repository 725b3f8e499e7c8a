#include "src/platform/services/traffic.hpp"

#include <algorithm>

namespace hansa::serving {

void Traffic::count(const std::string& key, const ServedRequest& request) {
  constexpr std::size_t delays_kept = 1'000;
  for (auto* counts : {&counts_, &counts_by_key_[key]}) {
    ++counts->requests;
    counts->errors += request.has_failed() ? 1 : 0;
    counts->refusals += request.is_refused() ? 1 : 0;
  }
  if (!request.delay) return;
  if (delays_.size() < delays_kept) return delays_.push_back(*request.delay);
  delays_[oldest_++ % delays_kept] = *request.delay;
}

std::optional<Duration> Traffic::delay() const {
  auto delays = delays_;
  std::ranges::sort(delays);
  return delays.empty() ? std::nullopt : std::optional(delays[delays.size() / 2]);
}

}  // namespace hansa::serving
