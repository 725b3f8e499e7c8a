// cheapest: what the job would cost; equal costs go by the earlier end.
#include "src/scheduling/placement/scores.hpp"
#include "src/scheduling/placement/terms.hpp"

namespace hansa {
namespace {

class Cheapest final : public Score {
 public:
  std::string_view name() const override { return "cheapest"; }
  std::string_view summary() const override { return "the lowest expected cost; among equals the earliest end"; }

  ScoreCard card(const Option& option, const JobRequest& request) const override {
    return card_by_figure(option, request);
  }
};

}  // namespace

const Score& cheapest_score() {
  static const Cheapest score;
  return score;
}

}  // namespace hansa
