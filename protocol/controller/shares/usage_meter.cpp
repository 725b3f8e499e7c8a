#include "protocol/controller/shares/usage_meter.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace hansa {

const UsageSums& UsageMeter::at(Instant now) const {
  if (now <= as_of_) return sums_;
  constexpr double mean_life_s = seconds(usage_half_life) / std::numbers::ln2;
  const auto faded = -std::expm1(-seconds(now - as_of_) / mean_life_s);
  for (auto* sum : {&sums_.usage, &sums_.runs, &sums_.sizes, &sums_.squares}) *sum *= 1 - faded;
  sums_.usage += cores_ * mean_life_s * faded;
  as_of_ = now;
  return sums_;
}

void UsageMeter::start(Instant now, double cores) {
  at(now);
  cores_ += cores;
  ++running_;
}

void UsageMeter::stop(Instant now, double cores, Duration elapsed) {
  at(now);
  cores_ = --running_ == 0 ? 0 : cores_ - cores;
  const auto size = cores * seconds(elapsed);
  sums_.runs += 1;
  sums_.sizes += size;
  sums_.squares += size * size;
}

void UsageMeter::raise(Instant now, const ShareFigures& told) {
  if (told.usage < at(now).usage) return;
  sums_.usage = told.usage;
  spread_told_ = told.spread;
}

// The third figure is the usage's relative standard error. It is 0 for equal runs, so any difference in usage counts.
ShareFigures UsageMeter::figures(Instant now, double weight) const {
  const auto& sums = at(now);
  const auto variance = sums.sizes > 1 ? sums.squares / (sums.sizes * sums.sizes) - 1 / sums.runs : 0;
  return {weight, sums.usage, std::max(spread_told_, std::sqrt(std::clamp(variance, 0.0, 1.0)))};
}

double cores_counted(std::size_t nodes, const NodeResources& per_node) {
  constexpr double cores_per_accelerator = 8;
  const auto each = std::max({1.0, static_cast<double>(per_node.cores), cores_per_accelerator * per_node.accelerators});
  return static_cast<double>(nodes) * each;
}

bool has_clearly_used_less(const ShareFigures& first, const ShareFigures& second) {
  const auto chance = std::sqrt(first.spread * first.spread + second.spread * second.spread);
  return first.usage * second.weight * (1 + 2 * chance) < second.usage * first.weight;
}

}  // namespace hansa
