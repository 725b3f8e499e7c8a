#include "protocol/controller/api/early_failures.hpp"

#include <algorithm>

namespace hansa {
namespace {

// A streak needs 6 failures, of which at most 3 count per user, so one user's broken array raises no warning.
constexpr std::size_t streak_failures_min = 6;
constexpr std::size_t streak_counted_per_user = 3;
// These bound the memory. Beyond them, a user's oldest failures, further users and further nodes are left out.
constexpr std::size_t streak_kept_per_user = 20;
constexpr std::size_t streak_users_max = 50;
constexpr std::size_t streak_places_max = 20'000;
// The failure of a job on more nodes than this says little about any one of them.
constexpr std::size_t streak_blamed_nodes_max = 16;

}  // namespace

void EarlyFailures::History::add(const std::string& user, const Failure& failure) {
  if (failure.started <= worked || (by_user.size() >= streak_users_max && !by_user.contains(user))) return;
  auto& failures = by_user[user];
  if (std::ranges::count(failures, failure.run, &Failure::run) > 0) return;
  failures.insert(std::ranges::upper_bound(failures, failure.started, {}, &Failure::started), failure);
  if (failures.size() > streak_kept_per_user) failures.erase(failures.begin());
}

void EarlyFailures::History::forget_until(WallTime time) {
  for (auto& [user, failures] : by_user)
    std::erase_if(failures, [&](const Failure& failure) { return failure.started <= time; });
  std::erase_if(by_user, [](const auto& each) { return each.second.empty(); });
}

bool EarlyFailures::History::is_streak() const {
  std::size_t counted = 0;
  for (const auto& [user, failures] : by_user) counted += std::min(failures.size(), streak_counted_per_user);
  return counted >= streak_failures_min;
}

FailureStreak EarlyFailures::History::streak_at(const NodePlace& place) const {
  const auto* last = &by_user.begin()->second.back();
  FailureStreak streak{.place = place, .users = by_user.size(), .since = last->started};
  for (const auto& [user, failures] : by_user) {
    streak.runs += failures.size();
    streak.since = std::min(streak.since, failures.front().started);
    if (failures.back().started > last->started) last = &failures.back();
  }
  streak.last_job = format_job(last->origin, last->run.job);
  streak.last_reason = last->why;
  return streak;
}

std::vector<EarlyFailures::History*> EarlyFailures::histories_of(const std::string& pool, const Nodes& nodes) {
  std::vector<History*> found{&places_[NodePlace{}], &places_[NodePlace{pool, ""}]};
  for (const auto& node : nodes) {
    const NodePlace place{pool, node};
    if (places_.size() < streak_places_max || places_.contains(place)) found.push_back(&places_[place]);
  }
  return found;
}

void EarlyFailures::failed(const std::string& pool, const Nodes& nodes, const std::string& user,
                           const Failure& failure) {
  for (auto* history : histories_of(pool, nodes.size() <= streak_blamed_nodes_max ? nodes : Nodes()))
    history->add(user, failure);
}

void EarlyFailures::worked(const std::string& pool, const Nodes& nodes, WallTime started) {
  for (auto* history : histories_of(pool, nodes)) {
    history->worked = std::max(history->worked, started);
    history->forget_until(started);
  }
}

std::vector<FailureStreak> EarlyFailures::streaks(WallTime now) {
  const WallTime too_old{now.unix_ms - remembered_for.count()};
  std::vector<FailureStreak> found;
  // By pool, the latest failure in `found`. A node's streak hides its pool's only if the pool has not worked since.
  std::map<std::string, WallTime> last_named;
  for (auto& [place, history] : places_) {
    history.forget_until(too_old);
    const bool has_narrower = place.node.empty() && last_named[place.pool] > history.worked;
    if (!history.is_streak() || has_narrower) continue;
    found.push_back(history.streak_at(place));
    for (const auto& [user, failures] : history.by_user) {
      for (auto* last : {&last_named[place.pool], &last_named[""]}) *last = std::max(*last, failures.back().started);
    }
  }
  std::erase_if(places_,
                [&](const auto& each) { return each.second.by_user.empty() && each.second.worked <= too_old; });
  std::reverse(found.begin(), found.end());
  return found;
}

}  // namespace hansa
