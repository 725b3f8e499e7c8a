#include "protocol/billing/budgets/reservations.hpp"

#include <algorithm>

#include "protocol/billing/records/rules.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {

void Reservations::restore(const Documents& documents, Effects& out) {
  const auto kept = reservation_table.load(documents);
  for (const auto& each : kept) {
    all_[each.run] = each;
    count_rented(each, +1);
    budgets_.set_aside(each);
    budgets_.caps().hold(each);
    budgets_.vouchers().promise(each.promised);
    const auto* job = origin_.find(each.run.job);
    if (job && job->record.epoch == each.run.epoch && std::holds_alternative<Awarding>(job->record.state))
      unconfirmed_.insert(each.run);
  }
  for (const auto& each : kept) follow(each.run.job, out);
}

void Reservations::put(const Reservation& reservation, Effects& out) {
  auto& kept = all_[reservation.run];
  budgets_.release(kept);
  budgets_.caps().release(kept);
  budgets_.vouchers().release(kept.promised);
  count_rented(kept, -1);
  kept = reservation;
  count_rented(kept, +1);
  budgets_.vouchers().promise(kept.promised);
  budgets_.caps().hold(kept);
  budgets_.open_month(kept.as_booked(), out);
  budgets_.keep_currency(kept.agreement, kept.run.job.number, out);
  budgets_.set_aside(kept);
  if (keeps(MoneyRule::award_is_recorded)) reservation_table.put(file_name(kept.run), kept, out);
}

void Reservations::put_as_sold(Reservation reservation, Effects& out) {
  reservation.sold_on = budgets_.selling().recall(reservation.run, reservation.agreement);
  reservation.amount = reservation.payers_terms().most() - reservation.promised.amount;
  put(reservation, out);
}

void Reservations::promise_voucher(const RunKey& run, Effects& out) {
  auto changed = all_.at(run);
  const auto most = worst_for_budget(changed.agreement.terms, changed.payers_terms());
  changed.promise(budgets_.vouchers().for_run(changed.as_booked(), changed.is_shared(), most));
  if (!changed.promised.amount.is_zero()) put(changed, out);
}

void Reservations::awarded(const Reservation& reservation, Effects& out) {
  put(reservation, out);
  if (reservation.host != site_.self) unconfirmed_.insert(reservation.run);
}

void Reservations::release(const RunKey& run, Effects& out) {
  const auto gone = all_.extract(run);
  if (!gone) return;
  count_rented(gone.mapped(), -1);
  budgets_.release(gone.mapped());
  budgets_.caps().release(gone.mapped());
  budgets_.vouchers().release(gone.mapped().promised);
  unconfirmed_.erase(run);
  given_up_.erase(run);
  if (is_alias(run.job.store)) released_aliases_.push_back(run);
  reservation_table.drop(file_name(run), out);
}

void Reservations::release_unused(const RunKey& run, Effects& out) {
  const auto* unused = find(run);
  const auto* next = find({run.job, run.epoch.next()});
  if (unused && next && next->host.empty() && keeps(MoneyRule::move_keeps_money)) {
    auto kept = *next;
    // Money set aside from an earlier month's allowance has expired, so then reserve just the new run's cost.
    kept.amount =
        unused->agreement.month == kept.agreement.month ? kept.amount + unused->amount : kept.payers_terms().most();
    put(kept, out);
  }
  release(run, out);
}

// Users overstate time limits, so a voucher's cap is mostly promised to runs that will not need it. Without this step,
// the voucher could not pay for the run that ends now.
void Reservations::free_cap_for(Now now, const RunKey& run, Effects& out) {
  const auto* ending = find(run);
  if (ending == nullptr) return;
  for (auto lacking : budgets_.vouchers().promised_away_from(*ending)) {
    for (const auto& [key, other] : all_) {
      if (lacking.amount.is_zero()) break;
      if (key == run || other.promised.voucher != lacking.voucher || other.promised.year != lacking.year) continue;
      const auto& budget = other.agreement.budget;
      const auto available = is_rented_day(key) ? budgets_.available_for(budget, {{other.month(), lacking.amount}})
                                                : budgets_.available(now, budget);
      const auto part = std::min({lacking.amount, other.promised.amount, available.value_or(Amount{})});
      if (part <= Amount{}) continue;
      auto changed = other;
      changed.amount += part;
      changed.promised.amount -= part;
      lacking.amount -= part;
      put(changed, out);
    }
  }
}

std::vector<SiteName> Reservations::follow(const JobId& id, Effects& out) {
  std::vector<SiteName> hosts;
  if (is_alias(id.store)) return hosts;
  for (const auto* each : of_job(id)) {
    if (is_rented_day(each->run)) continue;  // the rental's contract decides when a day is released
    const auto* job = origin_.find(id);
    if (job && std::holds_alternative<Delegated>(job->record.state)) unconfirmed_.erase({id, job->record.epoch});
    if (is_free(*each, job)) {
      // A run from before a restore may still be charged, so keep its selling prices: no peer will resend them.
      if (id.store != site_.store && !each->host.empty() && !organisation_of(each->agreement.budget).empty())
        budgets_.selling().put(Sale{each->run, each->sold_on}, out);
      release(each->run, out);
    } else if (each->is_shared() && is_given_up(*each) && keeps(MoneyRule::silent_ends_are_asked_for)) {
      if (given_up_.insert(each->run).second) hosts.push_back(each->host);
    }
  }
  return hosts;
}

bool Reservations::is_free(const Reservation& reservation, const Origin::Job* job) const {
  if (reservation.host.empty()) {
    if (!job || job->record.epoch.next() != reservation.run.epoch) return true;
    const auto* delegated = std::get_if<Delegated>(&job->record.state);
    return delegated ? delegated->wish != Wish::move : !origin_.is_placeable(job->record.id);
  }
  if (reservation.host == site_.self)
    return reservation.run.job.store != site_.store;  // the run was lost with its store
  if (!is_given_up(reservation)) return false;
  if (unconfirmed_.contains(reservation.run)) return true;
  return !reservation.is_shared() && reservation.amount.is_zero() && (!job || job->record.duties.empty());
}

void Reservations::count_rented(const Reservation& reservation, double sign) {
  const auto& terms = reservation.agreement.terms;
  if (!terms.rental.empty() && !is_rented_day(reservation.run))
    rented_[terms.rental] += sign * static_cast<double>(terms.units);
}

const Reservation* Reservations::find(const RunKey& run) const {
  const auto found = all_.find(run);
  return found == all_.end() ? nullptr : &found->second;
}

std::vector<const Reservation*> Reservations::of_job(const JobId& id) const {
  std::vector<const Reservation*> found;
  for (auto at = all_.lower_bound({.job = id}); at != all_.end() && at->first.job == id; ++at)
    found.push_back(&at->second);
  return found;
}

std::vector<const Reservation*> Reservations::passed_on_by(const JobRecord& job) const {
  auto found = of_job(job.id);
  const auto first = std::holds_alternative<Delegated>(job.state) ? job.epoch : job.epoch.next();
  std::erase_if(found, [&](const Reservation* each) { return each->run.epoch < first; });
  return found;
}

bool Reservations::is_given_up(const Reservation& reservation) const {
  if (reservation.host.empty() || reservation.host == site_.self) return false;
  if (is_alias(reservation.run.job.store)) return given_up_.contains(reservation.run);
  if (is_rented_day(reservation.run)) {  // a connected site with the host's name may be a different site
    return !site_.peers.is_connected(reservation.host) ||
           site_.peers.identity_of(reservation.host) != reservation.host_key;
  }
  const auto* job = origin_.find(reservation.run.job);
  return !job || job->record.epoch != reservation.run.epoch || host_of(job->record.state) == nullptr;
}

std::vector<RunKey> Reservations::given_up_at(const SiteName& host) const {
  constexpr std::size_t runs_max = 4'096;
  std::vector<RunKey> runs;
  const auto key = site_.peers.identity_of(host);
  for (const auto& run : given_up_) {
    if (runs.size() < runs_max && all_.at(run).host_key == key) runs.push_back(run);
  }
  return runs;
}

}  // namespace hansa::billing
