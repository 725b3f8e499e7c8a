#include "protocol/market/aims.hpp"

#include <algorithm>
#include <limits>

namespace hansa {
namespace {

// Speeds are relative to the job's slowest model, because its time limit must suffice for that model.
double slowest_factor(const std::vector<ModelSpeed>& speeds) {
  double slowest = 1;
  for (const auto& speed : speeds) slowest = std::min(slowest, std::max(speed.factor, 1 / speed_factor_max));
  return slowest;
}

// A job that asks for PFLOPS gets whole units, so it may get more than it asked for, and run faster in proportion.
double speed_of_compute(double tflops, double pflops) {
  constexpr double believed_max = 16;
  const auto ratio = tflops / (1000 * pflops);
  return ratio > 1 ? std::min(ratio, believed_max) : 1;
}

}  // namespace

Option Aims::applied(Option option, Instant now, const JobRequest& request, const std::string& pool,
                     const std::string& model) const {
  option.basis = basis;
  if (!packs || option.start > Duration{0}) option.looseness = 0;
  if (ends_by < end_of_time) option.time_left = ends_by - now;
  if (!speeds.empty()) {
    const Pool named{.name = pool, .model = model};
    const auto own =
        std::ranges::find_if(speeds, [&](const ModelSpeed& speed) { return names_model(speed.model, named); });
    option.speed = (own == speeds.end() ? 1 : own->factor) / slowest_factor(speeds);
  } else if (request.resources.pflops > 0) {
    option.speed = speed_of_compute(option.tflops, request.resources.pflops);
  }
  return option;
}

CostBasis cost_basis_of(const Score& score, const JobRequest& request, std::vector<Option> offers,
                        const std::optional<Option>& home, Duration gain_min) {
  if (home) offers.push_back(*home);
  if (std::ranges::none_of(offers, [](const Option& offer) { return offer.price_per_hour > 0; })) return {};
  const auto cost_of = [&](const Option& offer) {
    return static_cast<double>(figures_of(offer, request).cost.millionths);
  };
  const auto time_of = [&](Option offer) {
    offer.basis = {};
    return score.card(offer, request).total();
  };
  CostBasis basis;
  auto time_to_beat = std::numeric_limits<double>::infinity(), best = time_to_beat;
  for (const auto& offer : offers) {
    if (cost_of(offer) > 0) continue;
    basis.gain_min = gain_min;
    time_to_beat = std::min(time_to_beat, time_of(offer) - seconds(gain_min));
  }
  for (const auto& offer : offers) {
    const auto cost = cost_of(offer), time = time_of(offer);
    if (cost <= 0 || time >= time_to_beat || cost * time >= best) continue;
    best = cost * time;
    basis.cost = cost;
  }
  if (home && cost_of(*home) > 0 && (basis.cost == 0 || cost_of(*home) < basis.cost)) basis.cost = cost_of(*home);
  return basis;
}

Instant instant_of(Now now, WallTime time) {
  constexpr std::int64_t century_ms = 100LL * 365 * 86'400'000;
  const auto ms = std::clamp(time.unix_ms, now.wall.unix_ms - century_ms, now.wall.unix_ms + century_ms);
  return now.instant + std::chrono::milliseconds(ms - now.wall.unix_ms);
}

Duration time_to_spare(Now now, const JobRequest& request) {
  if (!request.wishes.is_patient()) return Duration{0};
  const auto limit = request.resources.time_limit;
  const auto left = instant_of(now, request.wishes.deadline) - now.instant;
  return std::max<Duration>(Duration{0}, left - limit - limit / 4 - std::chrono::seconds(30));
}

double best_stated_speed(const JobRequest& request) {
  double best = 1;
  for (const auto& speed : request.wishes.speeds) best = std::max(best, speed.factor);
  return best / slowest_factor(request.wishes.speeds);
}

}  // namespace hansa
