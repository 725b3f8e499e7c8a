#include "src/platform/services/room_for_update.hpp"

#include <algorithm>
#include <ranges>

#include "src/platform/services/service.hpp"

namespace hansa::serving {
namespace {

bool is_loading(const Replica& replica) {
  return !replica.health.was_ready() && !replica.retired &&
         (replica.started || replica.job.state != "PENDING" || replica.job.reason.code == ReasonCode::staging_in);
}

const Replica* replica_without_room(Instant now, const Version& version) {
  if (std::ranges::any_of(std::views::values(version.replicas), is_loading)) return nullptr;
  for (const auto& [id, replica] : version.replicas) {
    if (!replica.started && !replica.retired && !replica.lacks_money() &&
        now > replica.first_seen + std::chrono::seconds(20))
      return &replica;
  }
  return nullptr;
}

// A ready replica of an older version, at a site where the waiting one may run. Best is the site in whose queue it is.
Replica* replica_in_the_way(Service& service, const JobView& waiting) {
  const auto& wishes = waiting.request->wishes;
  Replica* found = nullptr;
  for (auto& [number, version] : service.versions) {
    for (auto& [id, replica] : version.replicas) {
      const auto& site = replica.job.host;
      const bool may_run_there = !std::ranges::contains(wishes.excluded, site) &&
                                 (wishes.sites.empty() || std::ranges::contains(wishes.sites, site));
      if (number == waiting.id.number || !replica.takes_requests() || !may_run_there) continue;
      if (found == nullptr || site == waiting.host) found = &replica;
    }
  }
  return found;
}

std::size_t ready_in(const Version& version) {
  return static_cast<std::size_t>(
      std::ranges::count_if(std::views::values(version.replicas), &Replica::takes_requests));
}

}  // namespace

void RoomForUpdate::tick(Instant now, Service& service) {
  is_lacking_ = false;
  if (given_) return follow(now, service);
  const auto& newest = service.newest();
  const auto* waiting = newest.is_relied_on() && now >= next_try_ ? replica_without_room(now, newest) : nullptr;
  auto* old = waiting != nullptr ? replica_in_the_way(service, waiting->job) : nullptr;
  if (old == nullptr) return;
  is_lacking_ = service.count(&Replica::takes_requests) < 2;
  if (is_lacking_) return;
  old->retired = given_ = now;
  ready_before_ = ready_in(newest);
}

// The place goes back to the older version if the new one fails, or if another job has taken it.
void RoomForUpdate::follow(Instant now, const Service& service) {
  const auto& newest = service.newest();
  const auto is_retired = [](const auto& version) {
    return std::ranges::any_of(std::views::values(version.replicas),
                               [](const Replica& each) { return each.retired.has_value(); });
  };
  if (std::ranges::any_of(std::views::values(service.versions), is_retired) ||
      std::ranges::any_of(std::views::values(newest.replicas), is_loading))
    given_ = now;
  const bool is_in_vain = now > given_.value_or(now) + std::chrono::minutes(2);
  if (is_in_vain) next_try_ = now + std::chrono::hours(1);
  const bool is_filled = ready_in(newest) > ready_before_ && newest.is_relied_on();
  if (is_filled || is_in_vain || newest.failures > 0 || newest.is_worse || service.versions.size() < 2) given_.reset();
}

}  // namespace hansa::serving
