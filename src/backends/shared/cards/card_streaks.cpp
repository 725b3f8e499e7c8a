#include "src/backends/shared/cards/card_streaks.hpp"

#include <algorithm>

namespace hansa {

// Only FAILED counts: cancels and limits say nothing about a card, and a fault that the driver reports is NODE_FAIL.
bool CardStreaks::ended(const RunOnCards& run) {
  const auto& outcome = run.outcome;
  if (run.ids.empty() || run.node.empty() || run.user.empty()) return false;
  if (outcome.state == FinalState::completed) worked(run.node, run.ids, outcome.started, outcome.ended);
  if (outcome.state != FinalState::failed || outcome.usage.elapsed > EarlyFailures::soon) return false;
  failures_.failed(run.node, run.ids, run.user, {run.run, {}, outcome.started, {}});
  return true;
}

// The maps are bounded, because under Slurm a job can forge the names of its cards.
void CardStreaks::worked(const std::string& node, const std::vector<std::string>& ids, WallTime started,
                         WallTime until) {
  constexpr std::size_t nodes_max = 20'000, cards_of_node_max = 64;
  if (ids.empty() || node.empty() || (worked_until_.size() >= nodes_max && !worked_until_.contains(node))) return;
  failures_.worked(node, ids, started);
  auto& cards = worked_until_[node];
  for (const auto& id : ids) {
    if (cards.size() < cards_of_node_max || cards.contains(id)) cards[id] = std::max(cards[id], until);
  }
}

std::vector<CardStreaks::Streak> CardStreaks::streaks(WallTime now) {
  const auto all = failures_.streaks(now);
  std::vector<Streak> found;
  for (const auto& streak : all) {
    const auto& node = streak.place.pool;
    if (streak.place.node.empty()) continue;
    const auto works = [&](const auto& card) {
      return card.second >= streak.since &&
             std::ranges::count(all, NodePlace{node, card.first}, &FailureStreak::place) == 0;
    };
    const auto cards = worked_until_.find(node);
    found.push_back(
        {node, streak.place.node, cards != worked_until_.end() && std::ranges::any_of(cards->second, works)});
  }
  const WallTime too_old{now.unix_ms - EarlyFailures::remembered_for.count()};
  std::erase_if(worked_until_, [&](const auto& node) {
    return std::ranges::all_of(node.second, [&](const auto& card) { return card.second < too_old; });
  });
  return found;
}

}  // namespace hansa
