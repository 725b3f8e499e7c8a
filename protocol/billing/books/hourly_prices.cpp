#include "protocol/billing/books/hourly_prices.hpp"

#include <algorithm>

namespace hansa::billing {

// The mean price is highest for a run that begins or ends at a step, or starts at `first` or `last`. So try only those.
void set_hours(Terms& terms, std::vector<PriceStep> steps, WallTime first, WallTime last) {
  if (steps.size() < 2) return;
  auto& hours = terms.hours = {std::move(steps), terms.price.amount};
  const auto try_start = [&](WallTime start) {
    hours.dearest = std::max(hours.dearest, hours.mean(std::clamp(start, first, last), terms.time_limit));
  };
  try_start(last);
  for (const auto& step : hours.steps) {
    try_start(step.from);
    try_start({step.from.unix_ms - terms.time_limit / std::chrono::milliseconds(1)});
  }
}

bool has_sound_hours(const Terms& terms) {
  const auto& [steps, dearest] = terms.hours;
  if (steps.empty()) return dearest.is_zero();
  if (steps.size() > price_steps_max || !terms.rental.empty() || !std::ranges::is_sorted(steps, {}, &PriceStep::from))
    return false;
  const auto [low, high] = std::ranges::minmax(steps, {}, &PriceStep::price);
  const Amount ascending[] = {{}, low.price, terms.price.amount, dearest, high.price, amount_max};
  return std::ranges::is_sorted(ascending);
}

}  // namespace hansa::billing
