#include "protocol/market/aims.hpp"

#include <algorithm>

namespace hansa {
namespace {

// A job's time limit must do for its slowest model.
double slowest_factor(const std::vector<ModelSpeed>& speeds) {
  double slowest = 1;
  for (const auto& speed : speeds) slowest = std::min(slowest, std::max(speed.factor, 1 / speed_factor_max));
  return slowest;
}

// A job that asks for compute as such gets whole units, and so more than it asked for.
double speed_of_compute(double tflops, double pflops) {
  constexpr double believed_max = 16;
  const auto ratio = tflops / (1000 * pflops);
  return ratio > 1 ? std::min(ratio, believed_max) : 1;
}

}  // namespace

Option Aims::applied(Option option, Instant now, const JobRequest& request, const std::string& pool,
                     const std::string& model) const {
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
