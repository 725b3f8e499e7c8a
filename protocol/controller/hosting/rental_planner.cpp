#include "protocol/controller/hosting/rental_planner.hpp"

#include <algorithm>

#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa {
namespace {

// The load as a rental's planner sees it. Within a reservation of Slurm, only nodes that are down are unavailable.
LoadReported load_within(const std::string& rental, LoadReported load) {
  const auto is_its = [&](const LoadReported::Use& use) { return use.reservation == rental; };
  if (std::ranges::any_of(load.uses, is_its) ||
      std::ranges::any_of(load.reserved_later, is_its, &LoadReported::Reserved::use))
    std::erase_if(load.uses, [](const LoadReported::Use& use) { return use.foreign && !use.is_down; });
  load.reserved_later.clear();
  load.owners_wait.clear();
  for (auto& pool : load.pools) pool = {.pool = pool.pool, .limits = pool.limits};
  return load;
}

bool starts_in_time(const ClosedNodes& rented, const JobRequest& request, Instant start) {
  return rented.until - start >= time_needed_in_rental(request);
}

bool allows_pool(const PoolNames& only, const std::string& pool) {
  return only.empty() || std::ranges::count(only, pool) > 0;
}

QueueEntry entry_within(const ClosedNodes& rented, QueueEntry entry) {
  entry.pools = {rented.pool};
  return entry;
}

}  // namespace

RentalPlanner::RentalPlanner(const RentalPlanner& other)
    : blank_(other.blank_->clone()), site_(other.site_->clone()), requests_(other.requests_), load_(other.load_) {
  for (const auto& [name, queue] : other.queues_) queues_[name] = {queue.rented, queue.planner->clone()};
}

bool RentalPlanner::set_rentals(const std::map<std::string, ClosedNodes>& rented, Instant now) {
  std::erase_if(queues_, [&](const auto& each) { return !rented.contains(each.first); });
  if (rented.empty()) requests_.clear();
  const auto known = queues_.size();
  for (const auto& [name, nodes] : rented) {
    auto& queue = queues_[name];
    if (!queue.planner) {
      queue.planner = blank_->clone();
      if (load_) queue.planner->learn(load_within(name, *load_), now);
    }
    queue.rented = nodes;
    auto closed = closed_to(nodes);
    if (nodes.from > now) closed.push_back({nodes.pool, nodes.nodes, Instant::min(), nodes.from});
    queue.planner->close_nodes(closed);
  }
  return queues_.size() > known;
}

std::vector<ClosedNodes> RentalPlanner::closed_to(const ClosedNodes& rented) const {
  ClosedNodes others{rented.pool, {}, Instant::min(), end_of_time};
  const auto pool = std::ranges::find(pools(), rented.pool, &Pool::name);
  for (std::uint32_t node = 0; pool != pools().end() && node < pool->nodes; ++node) {
    if (!std::ranges::binary_search(rented.nodes, node)) others.nodes.push_back(node);
  }
  return {others};
}

RentalPlanner::Queue* RentalPlanner::queue_of(const JobRequest& request) {
  const auto found = queues_.find(request.wishes.rental);
  return found == queues_.end() ? nullptr : &found->second;
}

Planner& RentalPlanner::planner_of(const RunKey& run) const {
  const auto request = requests_.find(run);
  const auto queue = request == requests_.end() ? queues_.end() : queues_.find(request->second->wishes.rental);
  return queue == queues_.end() ? *site_ : *queue->second.planner;
}

// --- The queues -----------------------------------------------------------------------------------------------------

void RentalPlanner::follow_shares(const ShareOrder& shares) {
  blank_->follow_shares(shares);
  site_->follow_shares(shares);
}

void RentalPlanner::put(const QueueEntry& entry) {
  if (!queues_.empty()) requests_[entry.run] = entry.request;
  if (entry.request->wishes.rental.empty()) return site_->put(entry);
  if (auto* queue = queue_of(*entry.request)) queue->planner->put(entry_within(queue->rented, entry));
}

void RentalPlanner::hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) {
  if (!queues_.empty()) requests_[entry.run] = entry.request;
  if (entry.request->wishes.rental.empty()) return site_->hold_becomes(bid, entry, now, until);
  if (auto* queue = queue_of(*entry.request))
    queue->planner->hold_becomes(bid, entry_within(queue->rented, entry), now, until);
}

void RentalPlanner::remove(const RunKey& run) {
  requests_.erase(run);
  site_->remove(run);
  for (auto& [name, queue] : queues_) queue.planner->remove(run);
}

void RentalPlanner::release(const BidId& bid) {
  site_->release(bid);
  for (auto& [name, queue] : queues_) queue.planner->release(bid);
}

void RentalPlanner::occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
                           Instant since) {
  site_->occupy(run, request, allocation, since);
  show(run, request, allocation, since);
}

void RentalPlanner::show(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
                         Instant since, const Planner* but) {
  for (auto& [name, queue] : queues_) {
    const auto& rented = queue.rented;
    const auto is_rented = [&](const NodeShare& share) { return std::ranges::binary_search(rented.nodes, share.node); };
    const bool is_there = allocation.pool == rented.pool && std::ranges::any_of(allocation.nodes, is_rented);
    if (queue.planner.get() != but && (is_there || request->wishes.rental == name))
      queue.planner->occupy(run, request, allocation, since);
  }
}

void RentalPlanner::learn(const LoadReported& load, Instant now) {
  load_ = std::make_shared<const LoadReported>(load);
  site_->learn(load, now);
  for (auto& [name, queue] : queues_) queue.planner->learn(load_within(name, load), now);
}

void RentalPlanner::learn_run_time(const JobRequest& request, Duration elapsed) {
  auto* queue = queue_of(request);
  (queue != nullptr ? queue->planner : site_)->learn_run_time(request, elapsed);
}

std::vector<StartDecision> RentalPlanner::starts(Instant now) {
  auto out = site_->starts(now);
  for (const auto& [run, allocation] : out) {
    if (const auto request = requests_.find(run); request != requests_.end())
      show(run, request->second, allocation, now);
  }
  for (auto& [name, queue] : queues_) {
    while (!add_starts(queue, now, out)) continue;
  }
  return out;
}

// Adds this rental's starts. Returns false if it dropped a run for lack of time; RentalService sends that run home.
bool RentalPlanner::add_starts(Queue& queue, Instant now, std::vector<StartDecision>& out) {
  bool are_in_time = true;
  for (auto& decision : queue.planner->starts(now)) {
    const auto request = requests_.at(decision.run);
    if (!starts_in_time(queue.rented, *request, now)) {
      remove(decision.run);
      are_in_time = false;
      continue;
    }
    site_->occupy(decision.run, request, decision.allocation, now);
    show(decision.run, request, decision.allocation, now, queue.planner.get());
    out.push_back(std::move(decision));
  }
  return are_in_time;
}

// --- Looking ahead --------------------------------------------------------------------------------------------------

std::optional<Estimate> RentalPlanner::hold(const BidId& bid, const Shared<JobRequest>& request, Instant now,
                                            Instant until, const PoolNames& only) {
  if (request->wishes.rental.empty()) return site_->hold(bid, request, now, until, only);
  auto* queue = queue_of(*request);
  if (!queue || !allows_pool(only, queue->rented.pool) || !starts_in_time(queue->rented, *request, until))
    return std::nullopt;
  return queue->planner->hold(bid, request, now, until, {queue->rented.pool});
}

// Users overstate time limits, so a run may queue even if its turn is expected after the rental's end.
std::optional<Estimate> RentalPlanner::estimate(const JobRequest& request, Instant now, const PoolNames& only,
                                                std::uint32_t load_percent, ShareId owner) {
  if (request.wishes.rental.empty()) return site_->estimate(request, now, only, load_percent, owner);
  auto* queue = queue_of(request);
  if (!queue || !allows_pool(only, queue->rented.pool)) return std::nullopt;
  const auto found = queue->planner->estimate(request, now, {queue->rented.pool}, load_percent, owner);
  return found && found->shape.nodes <= queue->rented.nodes.size() ? found : std::nullopt;
}

std::optional<Instant> RentalPlanner::expected_start(const RunKey& run, Instant now) {
  return planner_of(run).expected_start(run, now);
}

std::optional<Instant> RentalPlanner::deadline() const {
  auto first = site_->deadline();
  for (const auto& [name, queue] : queues_) {
    if (const auto at = queue.planner->deadline()) first = std::min(*at, first.value_or(*at));
  }
  return first;
}

std::size_t RentalPlanner::queue_length() const {
  auto length = site_->queue_length();
  for (const auto& [name, queue] : queues_) length += queue.planner->queue_length();
  return length;
}

}  // namespace hansa
