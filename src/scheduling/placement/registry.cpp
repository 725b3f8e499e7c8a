#include "src/scheduling/placement/registry.hpp"

#include "messages/config.hpp"
#include "src/scheduling/placement/scores.hpp"

namespace hansa {

const std::vector<const Score*>& scores() {
  static const std::vector<const Score*> all{
      &balanced_score(),
      &fastest_score(),
      &cheapest_score(),
  };
  return all;
}

Result<const Score*> find_score(std::string_view name) {
  std::string known;
  for (const auto* score : scores()) {
    if (score->name() == name) return score;
    known += (known.empty() ? "" : ", ") + std::string(score->name());
  }
  return usage_error({ReasonCode::score_unknown, {{"name", name}, {"known", known}}});
}

}  // namespace hansa
