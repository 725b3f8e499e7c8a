#include "protocol/controller/placement/rental_choice.hpp"

#include "protocol/billing/rental_views.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa {
namespace {

constexpr Duration rental_asked_for = std::chrono::seconds(10);
constexpr Duration rental_passed_over_for = std::chrono::minutes(1);

}  // namespace

// The units that the rental's runs use or wait for, divided by the rental's size.
double RentalChoice::load_of(const std::string& rental) const {
  return billing_.reservations.units_in(rental) /
         static_cast<double>(billing_.rentals.named(rental)->offer().day.units);
}

RentalChoice::Choice RentalChoice::choose(Now now, const JobId& id, const Shared<JobRequest>& request) const {
  const auto against = [&](const billing::Rental& rental) {
    return billing::why_not_on(rental, billing::pool_of(billing_.site, rental), *request, now.wall);
  };
  if (const auto& name = request->home->rental; !name.empty()) {
    const auto* rental = billing_.rentals.named(name);
    const auto why = rental ? against(*rental) : Reason(ReasonCode::rental_not_held, {{"rental", name}});
    if (!why) return {.rental = name};
    if (!request->reclaimable.wished) return {.obstacle = *why};
  }
  const auto stage = stages_.find(id);
  if (in_force_.empty() || (stage != stages_.end() && stage->second != Stage::asking)) return {};
  Choice best;
  for (const auto& [hash, rental] : billing_.rentals.all()) {
    if (billing_.rentals.is_host(rental) || rental.acceptance.budget != request->home->budget) continue;
    if (now.wall < rental.offer().from || against(rental) || !billing_.rentals.has_peer(rental)) continue;
    const bool is_known = membership_.find(rental.offer().host) != nullptr;  // false just after a restart
    if (is_known && !eligibility_.fits_somewhere(*sent_to_rental(request, rental.name()))) continue;
    if (best.rental.empty() || load_of(rental.name()) < load_of(best.rental)) best.rental = rental.name();
  }
  return best;
}

bool RentalChoice::is_in_rental(const JobRecord& job) const {
  const auto* reserved = in_force_.empty() ? nullptr : billing_.reservations.find(run_key(job));
  return reserved != nullptr && !reserved->agreement.terms.rental.empty();
}

void RentalChoice::asked(Now now, const JobRecord& job) {
  if (stages_.emplace(job.id, Stage::asking).second) timers_.set(job.id, now.instant + rental_asked_for);
}

// Notes a job that leaves a rental's queue for a sooner start, so that choose() does not send it straight back.
void RentalChoice::follow(const JobId& id, const JobRecord* job) {
  if (in_force_.empty() && stages_.empty()) return;
  const auto* delegated = job ? std::get_if<Delegated>(&job->state) : nullptr;
  const bool is_there = delegated != nullptr && is_in_rental(*job);
  const bool is_done = job == nullptr || std::holds_alternative<Ended>(job->state) || (delegated && delegated->started);
  if (!is_there && !is_done) return;
  stages_.erase(id);
  timers_.clear(id);
  if (!is_done && delegated->wish == Wish::move) stages_[id] = Stage::left;
}

bool RentalChoice::rentals_changed(Now now) {
  std::vector<std::pair<ContentHash, bool>> in_force;
  next_change_.reset();
  for (const auto& [id, rental] : billing_.rentals.all()) {
    if (billing_.rentals.is_host(rental) || !rental.holds_nodes(now.wall) || !billing::is_binding(rental.contract))
      continue;
    const bool has_begun = now.wall >= rental.offer().from;
    in_force.emplace_back(rental.version, has_begun);
    const auto next = has_begun ? billing::end_of(rental.contract) : rental.offer().from;
    const Instant at = now.instant + std::chrono::milliseconds(next.unix_ms - now.wall.unix_ms);
    next_change_ = std::min(at, next_change_.value_or(at));
  }
  return std::exchange(in_force_, in_force) != in_force;
}

std::vector<JobId> RentalChoice::take_due(Now now) {
  std::vector<JobId> due;
  for (const auto& id : timers_.take_due(now.instant)) {
    due.push_back(id);
    if (std::exchange(stages_[id], Stage::passed_over) == Stage::asking) {
      timers_.set(id, now.instant + rental_passed_over_for);
    } else {
      stages_.erase(id);
    }
  }
  if (!rentals_changed(now)) return due;
  for (const auto& [id, job] : billing_.origin.jobs()) {
    if (!std::holds_alternative<Ended>(job.record.state)) due.push_back(id);
  }
  return due;
}

std::optional<Instant> RentalChoice::deadline() const {
  const auto first = timers_.next();
  return first && next_change_ ? std::min(first, next_change_) : first ? first : next_change_;
}

}  // namespace hansa
