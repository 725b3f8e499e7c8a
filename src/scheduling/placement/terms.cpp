#include "src/scheduling/placement/terms.hpp"

#include <algorithm>
#include <cmath>

namespace hansa {
namespace {

// A site that can't say when counts as a year away: bad, but still comparable.
double bounded_seconds(Duration duration) {
  constexpr Duration year = std::chrono::hours(24 * 365);
  return seconds(std::clamp(duration, Duration{0}, year));
}

}  // namespace

double run_seconds(const Option& option, const JobRequest& request) {
  return expected_use_of_limit * seconds(longest_run(option, request));
}

double expected_cost(const Option& option, const JobRequest& request) {
  return expected_use_of_limit * static_cast<double>(figures_of(option, request).cost.millionths) / one_million;
}

ScoreTerm start_term(const Option& option) {
  return {"start", bounded_seconds(option.start)};
}
ScoreTerm reputation_term(const Option& option) {
  return {"reputation", bounded_seconds(option.expected_delay)};
}
ScoreTerm transfer_term(const Option& option) {
  return {"transfer", bounded_seconds(option.transfer)};
}
ScoreTerm run_term(const Option& option, const JobRequest& request) {
  return {"run", run_seconds(option, request)};
}

ScoreCard card_by_figure(const Option& option, const JobRequest& request) {
  constexpr double preference_tie_seconds = 1e-3;
  ScoreCard card{{start_term(option), reputation_term(option), transfer_term(option), run_term(option, request)}};
  if (option.preference > 0)
    card.terms.push_back({"preference", preference_tie_seconds * static_cast<double>(option.preference)});
  const auto figures = figures_of(option, request);
  const auto cost = static_cast<double>(figures.cost.millionths);
  const bool by_co2 = request.wishes.greenest;
  auto& rank = card.before_terms;
  if (figures.late) {
    rank = {.drawback = Drawback::late};  // of those that miss the deadline, the one that misses it least
  } else if (by_co2 && figures.energy.knows_co2) {
    rank = {.figure = std::round(figures.energy.co2_kg * 1e6), .tie = cost};
  } else {
    rank = {.drawback = by_co2 ? Drawback::co2_unknown : Drawback::none, .figure = cost};
  }
  if (figures.unreliable) rank.drawback = std::max(rank.drawback, Drawback::unreliable);
  return card;
}

}  // namespace hansa
