#include <algorithm>

#include "hansa/score.hpp"

namespace hansa {
namespace {

// Caps a duration at a year, so that an offer with an unknown start ranks badly but can still be compared.
Duration within_a_year(Duration duration) {
  return std::clamp<Duration>(duration, Duration{0}, std::chrono::days(365));
}

// The latest time by which the run should end. A host may start a queued job late by a quarter of the promised wait.
Duration latest_end(const Option& option, Duration run) {
  const auto start = within_a_year(option.start);
  return start + (option.deferred ? Duration{0} : start / 4) + within_a_year(option.transfer) +
         within_a_year(option.expected_delay) + run;
}

}  // namespace

Duration longest_run(const Option& option, const JobRequest& request) {
  return std::chrono::ceil<Duration>(within_a_year(request.resources.time_limit) / std::max(1.0, option.speed));
}

OfferFigures figures_of(const Option& option, const JobRequest& request) {
  constexpr Duration delay_tolerated = std::chrono::hours(1);
  const auto run = longest_run(option, request);
  const auto hours = seconds(run) / 3600;
  return {.cost = amount_of(option.price_per_hour * hours),
          .energy = option.energy_per_hour.sane().times(hours),
          .speed = option.speed,
          .deferred = option.deferred,
          .late = latest_end(option, run) > option.time_left,
          .unreliable = option.expected_delay > std::max(delay_tolerated, request.resources.time_limit)};
}

}  // namespace hansa
