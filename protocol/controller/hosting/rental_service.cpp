#include "protocol/controller/hosting/rental_service.hpp"

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/rental_host.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa {

RentalService::RentalService(const BackendAbilities& abilities, const SiteCondition& condition, RentalPlanner& planner,
                             RunQueue& queue, Reclaimer& reclaimer, Host& host, Billing& billing)
    : condition_(condition), planner_(planner), queue_(queue), reclaimer_(reclaimer), host_(host), billing_(billing) {
  auto& nodes = billing_.rented_nodes;
  nodes.pool_named = [this](const std::string& name) { return billing::pool_named(planner_.pools(), name); };
  nodes.has_batch_system = abilities.has_own_queue;
  nodes.reserves_for = abilities.reserves_for;
}

Instant RentalService::instant_at(WallTime time) const {
  return clocks_.instant + std::chrono::milliseconds(time.unix_ms - clocks_.wall.unix_ms);
}

// Schedules a check of the rentals: a late award or a restart may queue a run whose rental has already ended.
void RentalService::runs_changed(Now now, const std::vector<Host::Change>& changes) {
  const auto is_rented = [this](const Host::Change& change) {
    const auto* run = host_.find(change.run);
    return run != nullptr && !run->record.request->wishes.rental.empty();
  };
  if (look_at_ || std::ranges::any_of(changes, is_rented)) look_by(now.instant + std::chrono::seconds(1));
}

bool RentalService::has_news(Now now) {
  auto& nodes = billing_.rented_nodes;
  const bool is_closed = condition_.closed_to_guests().has_value();
  const bool machines_changed = nodes.is_closed != is_closed || nodes.load != planner_.load();
  nodes.is_closed = is_closed;
  nodes.load = planner_.load();
  const bool contracts_changed = changes_ != billing_.rentals.changes();
  const bool clock_was_set = std::chrono::abs(instant_at(now.wall) - now.instant) > std::chrono::seconds(1);
  // A change of the wall clock also needs a check, because the clock may have gone back into a rental that was over.
  if (!look_at_ && !contracts_changed && !(clock_was_set && changes_ > 0)) return false;
  if (clock_was_set) clocks_ = now;
  std::size_t ready = billing_.recovery.is_complete() ? 1 : 0;
  for (const auto& [id, rental] : billing_.rentals.all())
    ready += billing_.rentals.has_peer(rental) && !billing_.recovery.awaits(rental.offer().renter) ? 1u : 0u;
  return std::exchange(peers_ready_, ready) != ready || machines_changed || contracts_changed || clock_was_set ||
         look_at_ <= now.instant;
}

void RentalService::follow(Now now, Effects& out) {
  if (!has_news(now)) return;
  look_at_.reset();
  if (const auto next = billing::attend_to_rentals(now, billing_, out))
    look_by(now.instant + std::chrono::milliseconds(next->unix_ms - now.wall.unix_ms));
  changes_ = billing_.rentals.changes();
  plan(now);
  clear_nodes(now);
  return_late_runs(now, out);
}

void RentalService::plan(Now now) {
  std::vector<ClosedNodes> closed;
  std::map<std::string, ClosedNodes> rented;
  for (const auto& [id, rental] : billing_.rentals.all()) {
    if (!billing_.rentals.is_host(rental) || !rental.holds_nodes(now.wall)) continue;
    const auto& pool = rental.offer().day.pool;
    const auto nodes = billing_.rented_nodes.of(now.wall, rental);
    const auto from = instant_at(rental.offer().from);
    // If a newer rental has taken over some of these nodes, keep them closed too, so no other job gets them in between.
    const auto& promised = nodes.size() < rental.offer().nodes.size() ? rental.offer().nodes : nodes;
    closed.push_back({pool, promised, from - rental_margin, instant_at(billing::end_of(rental.contract))});
    if (billing::is_binding(rental.contract))
      rented[rental.name()] = {pool, nodes, from, instant_at(billing::last_use_of(rental.contract, now.wall))};
  }
  if (billing_.rented_nodes.are_kept_by_planner()) planner_.close_nodes(closed);
  const bool is_new = planner_.set_rentals(rented, now.instant);
  // Nodes are rented out without regard to runs that are about to start, so those runs must be planned again.
  if (std::exchange(closed_, closed) != closed || is_new) queue_.undo_pending_starts();
  if (is_new) queue_.put_waiting(now);
  for (auto run = host_.runs().begin(); is_new && run != host_.runs().end(); ++run) {
    const auto& record = run->second.record;
    if (Host::occupies(run->second)) planner_.show(record.key, record.request, *record.allocation, run->second.since);
  }
}

// Schedules notices, so that lent runs leave nodes before a rental begins, and a renter's lent runs before it ends.
void RentalService::clear_nodes(Now now) {
  for (const auto& pool : planner_.pools()) {
    const auto runs = billing_.rented_nodes.runs_in(now.wall, pool.name);
    std::map<RunKey, std::pair<WallTime, Reason>> leaving;
    for (const auto& [id, rental] : billing_.rentals.all()) {
      if (!billing_.rentals.is_host(rental) || rental.offer().day.pool != pool.name) continue;
      const bool holds = rental.holds_nodes(now.wall) && billing::is_binding(rental.contract);
      const auto nodes = holds ? billing_.rented_nodes.of(now.wall, rental) : billing::NodeNumbers();
      for (const auto& run : runs) {
        const bool is_its = !run.rental().empty() && billing_.rentals.named(run.rental()) == &rental;
        const auto by = is_its ? billing::end_of(rental.contract) : rental.offer().from;
        if (run.is_firm() || run.end <= by || !(is_its || (run.rental().empty() && run.uses_any(nodes)))) continue;
        auto& first = leaving[run.record->key];
        if (first.first.known() && first.first <= by) continue;
        first = {by, is_its ? Reason(ReasonCode::rental_ends, {{"rental", run.rental()}}) : ReasonCode::rental_begins};
      }
    }
    for (const auto& run : runs) {
      const auto& [by, why] = leaving[run.record->key];
      reclaimer_.vacate(run.record->key, by.known() ? instant_at(by) - rental_margin : end_of_time, why);
    }
  }
}

void RentalService::return_late_runs(Now now, Effects& out) {
  std::vector<std::pair<RunKey, std::string>> late;
  for (const auto& [key, run] : host_.runs()) {
    const auto& request = *run.record.request;
    if (request.wishes.rental.empty() || !host_.is_queued(run)) continue;
    const auto* rental = billing_.rentals.named(request.wishes.rental);
    const bool holds = rental != nullptr && rental->holds_nodes(now.wall);
    const auto end = holds ? instant_at(billing::last_use_of(rental->contract, now.wall)) : now.instant;
    if (const auto latest = end - time_needed_in_rental(request); latest > now.instant) {
      look_by(latest);
    } else {
      late.emplace_back(key, request.wishes.rental);
    }
  }
  for (const auto& [key, name] : late)
    host_.give_back(now, key, ReturnReason::drained, {ReasonCode::rental_too_short, {{"rental", name}}}, out);
}

}  // namespace hansa
