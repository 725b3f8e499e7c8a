#include "protocol/billing/rental_views.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "messages/rentals.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/budgets/budget_rights.hpp"
#include "protocol/billing/job_costs.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa::billing {
namespace {

double hours_between(WallTime from, WallTime until) {
  return std::max(0.0, static_cast<double>(until.unix_ms) - static_cast<double>(from.unix_ms)) / 3.6e6;
}

void add_running(Now now, const Billing& books, const Rental& rental, RentalView& view) {
  const auto add = [&](const Terms& terms, WallTime started) {
    if (terms.rental != rental.name() || !started.known()) return;
    const auto units = static_cast<double>(terms.units) / one_million;
    view.units_in_use += units;
    view.unit_hours_used += units * hours_between(started, now.wall);
  };
  if (view.is_host) {
    for (const auto& run : books.rented_nodes.runs_in(now.wall, rental.offer().day.pool))
      add(run.record->agreement->terms, run.record->outcome->started);
    return;
  }
  for (const auto& [key, reserved] : books.reservations.all()) {
    const auto* job = books.origin.find(key.job);
    if (job && job->record.epoch == key.epoch) add(reserved.agreement.terms, start_of_task(now, books, *job));
  }
}

std::string reservation_command(Now now, const Billing& books, const RentalOffer& offer) {
  const auto utc = [](WallTime time) { return format_utc(time).substr(0, 19); };
  const auto* pool = books.rented_nodes.pool_named(offer.day.pool);
  auto users = books.rented_nodes.reserves_for;
  const auto account = books.site.policy ? books.site.policy->account_of(offer.renter, "") : "";
  if (!account.empty() && ("," + users + ",").find("," + account + ",") == std::string::npos) users += "," + account;
  return "TZ=UTC scontrol create reservation ReservationName=" + offer.day.rental +
         " StartTime=" + (offer.from <= now.wall ? "now" : utc(offer.from)) +
         " EndTime=" + utc(start_of_day(offer, offer.days)) +
         " PartitionName=" + (pool && !pool->partition.empty() ? pool->partition : offer.day.pool) +
         " NodeCnt=" + std::to_string(offer.nodes.size()) + " Users=" + users;
}

// The command that Slurm's administrator must run, if any. Hansa itself never changes a reservation.
std::string slurm_command(Now now, const Billing& books, const Rental& rental, RentalState state) {
  if (state == RentalState::preparing) return reservation_command(now, books, rental.offer());
  const bool is_left_over = state >= RentalState::ended && !books.rented_nodes.of(now.wall, rental).empty();
  return is_left_over ? "scontrol delete ReservationName=" + rental.name() : "";
}

}  // namespace

bool sees_rental(const Billing& books, const Caller& caller, const Rental& rental) {
  const bool is_local = organisation_id_of(caller.user).empty();
  if (caller.is_operator || (is_local && caller.reads_only)) return true;
  if (books.rentals.is_host(rental) || !is_binding(rental.contract) || caller.family_only) return false;
  const auto* budget = books.budgets.find(rental.acceptance.budget);
  return budget ? sees_budget(books.budgets, caller, *budget) : is_local && rental.acceptance.budget.empty();
}

RentalView view_of(Now now, const Billing& books, const Rental& rental) {
  const auto& tally = books.rentals.tally_of(rental);
  RentalView view{.contract = rental.contract,
                  .state = state_of(rental.contract, now.wall),
                  .is_host = books.rentals.is_host(rental),
                  .budget = rental.acceptance.budget,
                  .job = rental.acceptance.job.number,
                  .days = is_binding(rental.contract) ? days_of(rental.contract) : rental.offer().days,
                  .days_charged = books.rentals.days_charged(rental),
                  .charged = tally.charged,
                  .unit_hours_used = tally.unit_hours_used};
  if (rental.is_draft && view.state == RentalState::offered) view.state = RentalState::preparing;
  if (view.is_host && books.rented_nodes.needs_reservation())
    view.command = slurm_command(now, books, rental, view.state);
  view.rests_on_taints = view.is_host && books.rented_nodes.rents_whole_pools();
  if (!is_binding(rental.contract)) return view;
  const auto from = std::max(rental.offer().from, act_of(rental.contract, RentalActKind::confirm, true)->at);
  view.unit_hours = static_cast<double>(rental.offer().day.units) / one_million *
                    hours_between(from, std::min(now.wall, end_of(rental.contract)));
  if (view.state != RentalState::active) return view;
  view.nodes_missing = rental.shortfall.nodes;
  add_running(now, books, rental, view);
  return view;
}

const Rental* rental_named_by(const Billing& books, const JobRequest& request) {
  const auto& options = request.home->options->repeated;
  const auto option = std::ranges::find(options, "reservation", &NamedOption::name);
  const auto* rental = option == options.end() ? nullptr : books.rentals.named(option->value);
  return rental != nullptr && !books.rentals.is_host(*rental) ? rental : nullptr;
}

const Pool* pool_of(const Context& site, const Rental& rental) {
  const auto* record = site.peers.record_of(rental.offer().host);
  return record ? pool_named(record->pools, rental.offer().day.pool) : nullptr;
}

std::optional<Reason> why_not_on(const Rental& rental, const Pool* pool, const JobRequest& request, WallTime now) {
  const auto start = std::max(now, rental.offer().from);
  const Duration left = std::chrono::milliseconds(last_use_of(rental.contract, now).unix_ms - start.unix_ms);
  const auto shape = pool ? shape_in(*pool, request.resources) : std::optional(Shape{});
  if (!is_binding(rental.contract) || left <= Duration{0} || !shape || shape->nodes > rental.offer().nodes.size())
    return Reason(ReasonCode::rental_not_held, {{"rental", rental.name()}});
  if (left < time_needed_in_rental(request)) return Reason(ReasonCode::rental_too_short, {{"rental", rental.name()}});
  return std::nullopt;
}

// The rental's pool is added to the request, so that a job without accelerators may use the rented nodes too.
void note_named_rental(const Billing& books, Shared<JobRequest>& request) {
  request = sent_to_rental(request, "");
  const auto* rental = rental_named_by(books, *request);
  if (rental == nullptr && request->home->rental.empty()) return;
  auto& own = request.edit();
  own.home.edit().rental = rental ? rental->name() : "";
  if (rental && std::ranges::count(own.resources.pools, rental->offer().day.pool) == 0)
    own.resources.pools.push_back(rental->offer().day.pool);
}

Status check_named_rental(Now now, const Billing& books, const JobRequest& request) {
  if (request.home->rental.empty()) return success();
  const auto& rental = *books.rentals.named(request.home->rental);
  const auto& budget = request.home->budget;
  const auto state = state_of(rental.contract, now.wall);
  if (state != RentalState::confirmed && state != RentalState::active)
    return refusal({ReasonCode::rental_not_in_force, {{"rental", rental.name()}}});
  if (budget != rental.acceptance.budget) return refusal({ReasonCode::rental_not_yours, {{"rental", rental.name()}}});
  const auto& wishes = request.wishes;
  const auto& host = rental.offer().host;
  if (std::ranges::count(wishes.excluded, host) > 0 ||
      (!wishes.sites.empty() && std::ranges::count(wishes.sites, host) == 0))
    return refusal({ReasonCode::rental_out_of_reach, {{"rental", rental.name()}, {"site", host.value}}});
  if (auto why = why_not_on(rental, pool_of(books.site, rental), request, now.wall)) return refusal(std::move(*why));
  return success();
}

}  // namespace hansa::billing
