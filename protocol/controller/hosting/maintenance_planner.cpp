#include "protocol/controller/hosting/maintenance_planner.hpp"

#include <algorithm>
#include <iterator>

namespace hansa {
namespace {

Duration limit_of(const JobRequest& request) {
  return request.resources.time_limit;
}

QueueEntry not_ready(QueueEntry entry) {
  entry.ready = false;
  return entry;
}

}  // namespace

MaintenancePlanner::MaintenancePlanner(const MaintenancePlanner& other)
    : planner_(other.planner_->clone()),
      windows_(other.windows_),
      waiting_(other.waiting_),
      postponed_(other.postponed_) {}

void MaintenancePlanner::set_windows(std::vector<MaintenanceWindow> windows) {
  windows_ = std::move(windows);
  std::vector<std::pair<Instant, Instant>> closed;
  for (const auto& window : windows_) closed.emplace_back(window.from, window.until);
  loans().set_closed(std::move(closed));
  waiting_.clear();
  postponed_.clear();
}

Instant MaintenancePlanner::first_gap(Instant start, Duration limit) const {
  for (const auto& window : windows_) {
    if (window.collides(start, limit)) start = window.until;
  }
  return start;
}

// --- The queue ------------------------------------------------------------------------------------------------------

void MaintenancePlanner::put(const QueueEntry& entry) {
  if (!windows_.empty()) waiting_.insert_or_assign(entry.run, entry);
  planner_->put(postponed_.contains(entry.run) ? not_ready(entry) : entry);
}

void MaintenancePlanner::forget(const RunKey& run) {
  waiting_.erase(run);
  postponed_.erase(run);
}

void MaintenancePlanner::remove(const RunKey& run) {
  forget(run);
  planner_->remove(run);
}

void MaintenancePlanner::occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
                                Instant since) {
  forget(run);
  planner_->occupy(run, request, allocation, since);
}

bool MaintenancePlanner::collides(const RunKey& run, Instant start) const {
  const auto entry = waiting_.find(run);
  return entry != waiting_.end() && collides(start, limit_of(*entry->second.request));
}

std::vector<StartDecision> MaintenancePlanner::starts(Instant now) {
  auto found = planner_->starts(now);
  if (windows_.empty()) return found;
  std::vector<StartDecision> allowed;
  while (true) {
    const auto forbidden = std::stable_partition(
        found.begin(), found.end(), [&](const StartDecision& decision) { return !collides(decision.run, now); });
    std::move(found.begin(), forbidden, std::back_inserter(allowed));
    if (forbidden == found.end()) break;
    std::for_each(forbidden, found.end(), [&](const StartDecision& decision) { postponed_.erase(decision.run); });
    postpone(now);
    found = planner_->starts(now);  // ask again: the postponed runs have freed their units
  }
  for (const auto& decision : allowed) waiting_.erase(decision.run);
  return allowed;
}

// Postpones every run that would reach into a window, not just those whose turn it was, so each is handled only once.
void MaintenancePlanner::postpone(Instant now) {
  for (const auto& [run, entry] : waiting_) {
    if (!collides(now, limit_of(*entry.request)) || !postponed_.insert(run).second) continue;
    planner_->remove(run);
    planner_->put(not_ready(entry));
  }
}

// --- Looking ahead --------------------------------------------------------------------------------------------------

// A held job may start at any time up to `until`, so both the earliest and the latest start must avoid the windows.
std::optional<Estimate> MaintenancePlanner::hold(const BidId& bid, const Shared<JobRequest>& request, Instant now,
                                                 Instant until, const PoolNames& only) {
  const auto limit = limit_of(*request);
  if (collides(now, limit) || collides(until, limit)) return std::nullopt;
  return planner_->hold(bid, request, now, until, only);
}

void MaintenancePlanner::hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) {
  if (!windows_.empty()) waiting_.insert_or_assign(entry.run, entry);
  if (!postponed_.contains(entry.run)) return planner_->hold_becomes(bid, entry, now, until);
  planner_->release(bid);
  planner_->put(not_ready(entry));
}

std::optional<Estimate> MaintenancePlanner::estimate(const JobRequest& request, Instant now, const PoolNames& only,
                                                     std::uint32_t load_percent, ShareId owner) {
  auto estimated = planner_->estimate(request, now, only, load_percent, owner);
  if (estimated) estimated->start = first_gap(estimated->start, limit_of(request));
  return estimated;
}

std::optional<Instant> MaintenancePlanner::expected_start(const RunKey& run, Instant now) {
  const auto start = planner_->expected_start(run, now);
  const auto entry = waiting_.find(run);
  if (!start || entry == waiting_.end()) return start;
  return first_gap(*start, limit_of(*entry->second.request));
}

}  // namespace hansa
