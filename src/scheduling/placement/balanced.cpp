// balanced: when the job would be done, weighed against its cost, with a mild eye on the user's order of models.
//
// An offer that costs twice as much must end the job in half the time. With --prefer fastest the price counts little.
// --prefer local keeps the job at home unless another site ends it sooner by an hour, and then near by.
#include "src/scheduling/placement/scores.hpp"
#include "src/scheduling/placement/terms.hpp"

namespace hansa {
namespace {

// Seconds that one unit of money is worth with --prefer fastest.
constexpr double money_seconds = 1;
// What one step down the user's list of models counts. Raising it waits longer for the wanted model.
constexpr double preference_step_seconds = 60;
// What it counts to take a free node for a small job while whole nodes are scarce. It is less than the gain that a paid
// offer must bring by default, so a job that is free of charge at home does not pay for packing.
constexpr double packing_seconds = 10;
// What leaving home counts for --prefer local, and each millisecond of round trip beyond.
constexpr double away_seconds_local = 3600;
constexpr double rtt_ms_seconds_local = 1;

class Balanced final : public Score {
 public:
  std::string_view name() const override { return "balanced"; }
  std::string_view summary() const override {
    return "the time to the expected end, weighed against the cost; the order of the requested models counts a little";
  }

  ScoreCard card(const Option& option, const JobRequest& request) const override {
    if (request.wishes.ranks_by_figure()) return card_by_figure(option, request);
    ScoreCard card{{start_term(option), reputation_term(option), transfer_term(option), run_term(option, request)}};
    card.terms.push_back({"price", price(option, request, card.total())});
    card.terms.push_back({"preference", preference_step_seconds * static_cast<double>(option.preference)});
    if (option.looseness > 0) card.terms.push_back({"packing", packing_seconds * option.looseness});
    if (request.wishes.prefer == Prefer::local) card.terms.push_back({"distance", distance(option)});
    return card;
  }

 private:
  static double price(const Option& option, const JobRequest& request, double seconds_to_end) {
    if (request.wishes.names_fastest) return money_seconds * expected_cost(option, request);
    const auto cost = static_cast<double>(figures_of(option, request).cost.millionths);
    if (cost <= 0) return 0;
    const auto share_added = option.basis.cost > 0 ? std::max(0.0, cost / option.basis.cost - 1) : 0;
    return seconds(option.basis.gain_min) + share_added * seconds_to_end;
  }

  static double distance(const Option& option) {
    if (option.is_self) return 0;
    return away_seconds_local + rtt_ms_seconds_local * 1000 * seconds(option.rtt);
  }
};

}  // namespace

const Score& balanced_score() {
  static const Balanced score;
  return score;
}

}  // namespace hansa
