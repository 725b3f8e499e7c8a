#include "protocol/billing/billing.hpp"

#include <algorithm>
#include <cmath>

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/job_costs.hpp"
#include "protocol/billing/rental_views.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa {

void Billing::restore(const billing::Documents& documents, Effects& out) {
  const auto families = [this] {
    std::set<std::uint64_t> alive;
    for (const auto& [id, job] : origin.jobs()) {
      alive.insert({id.number, job.record.request->home->family});
      for (const auto& cap : job.record.request->home->cost_caps) alive.insert(cap.job);
    }
    return alive;
  };
  lists.restore(documents);
  budgets.restore(documents, families, out);
  if (budgets.selling().was_ever_set()) lists.expect_money();
  recovery.restore(documents);
  booking.restore(documents);
  possible_holders.restore(documents);
  reservations.restore(documents, out);
  metering.restore(documents, out);
  bills.restore(documents);
  bid_counts.restore(documents);
  rentals.restore(documents);
  arrays.restore();
}

// Right after a restore, budgets set aside the whole cost of open runs, because it is unknown how much vouchers have
// left. Once that is known, this moves each voucher's share from the budget back to the voucher.
static void promise_vouchers_again(billing::Reservations& reservations, Effects& out) {
  for (const auto& [run, reserved] : reservations.all()) {
    if (!reserved.host.empty() && reserved.promised.amount.is_zero()) reservations.promise_voucher(run, out);
  }
}

std::vector<JobId> Billing::take_woken(Now now, Effects& out) {
  const bool completes = recovery.completes(out);
  if (completes) out.events.push_back({.kind = "records_returned", .at = now.wall, .site = site.self});
  if (recovery.is_complete()) booking.drop_parts(out);
  if (completes) promise_vouchers_again(reservations, out);
  return funding.take_woken(now, completes);
}

bool Billing::can_charge_spared(const RunKey& key) const {
  const auto* run = host.find(key);
  if (run == nullptr) return false;
  if (run->record.origin != site.self) return !recovery.awaits(run->record.origin);
  return recovery.is_complete() || billing::organisation_of(run->record.agreement->budget).empty();
}

void Billing::job_changed(Now now, const JobId& id, Effects& out) {
  funding.follow(id);
  for (const auto& peer : reservations.follow(id, out)) sync.ask_now(now, peer);
}

void Billing::hear(Now now, const SiteName& from, const Finished& message, Effects& out) {
  const auto* reserved = reservations.find(message.run);
  if (!reserved || reserved->host != from || from == site.self || reserved->is_shared()) return;
  if (message.outcome.reason.coded->code == ReasonCode::cancelled_by_operator && !message.outcome.started.known())
    return reservations.release_unused(message.run, out);
  charge_for_host(now, *reserved, message.outcome, billing::cause_of(message.outcome), out);
}

// A run that its host gives back costs nothing, unless it ran until its lease expired. If the host then sends no charge
// itself (no shared list), this site writes one, without a run time, which Return does not report.
void Billing::hear(Now now, const SiteName& from, const Return& message, Effects& out) {
  if (message.text.why().code != ReasonCode::lease_over_here) return hear_revoked(from, message.run, out);
  const auto* reserved = reservations.find(message.run);
  if (!reserved || reserved->host != from || from == site.self || reserved->is_shared()) return;
  charge_for_host(now, *reserved, {.state = FinalState::cancelled, .ended = now.wall}, ChargeCause::lease_over, out);
}

// A host also sends Revoked for a run that it has forgotten, whose charge may still be on its way. So with a shared
// list, only a move releases the money at once. In all other cases ListSync asks the host first.
void Billing::hear_revoked(const SiteName& from, const RunKey& run, Effects& out) {
  const auto* reserved = reservations.find(run);
  if (!reserved || reserved->host != from || from == site.self) return;
  if (reserved->is_shared()) {
    if (reservations.is_given_up(*reserved) || site.peers.store_of(from) != reserved->host_store) return;
    const auto* delegated = std::get_if<Delegated>(&origin.find(run.job)->record.state);
    if (delegated == nullptr || delegated->wish != Wish::move) return;
  }
  reservations.release_unused(run, out);
}

void Billing::charge_for_host(Now now, const billing::Reservation& reserved, const Outcome& outcome, ChargeCause cause,
                              Effects& out) {
  const auto& terms = reserved.agreement.terms;
  Charge line{.run = reserved.run,
              .user = reserved.user,
              .agreement = reserved.agreement,
              .billed_units = terms.units,
              .cause = cause};
  if (const auto* job = origin.find(reserved.run.job)) {
    const auto& request = *job->record.request;
    line.job_name = request.name;
    line.nodes = request.resources.nodes;
    if (request.resources.spread.grows && outcome.usage.elapsed > Duration{0}) {
      const auto taken = outcome.usage.unit_hours * 3600 / seconds(outcome.usage.elapsed);
      line.billed_units = std::llround(std::clamp(taken, 0.0, 1e9)) * one_million;
    }
  }
  billing::measure(line, outcome, {}, {});
  booking.write(now,
                {.kind = ListKind::origin_only,
                 .host = reserved.host,
                 .origin = site.self,
                 .host_key = reserved.host_key,
                 .origin_key = site.crypto.identity(),
                 .currency = terms.price.currency},
                line, out);
}

// An older origin sends no agreement. The host then charges by the terms of its bid, in a list of its own.
bool Billing::admit(const SiteName& from, AwardTask& task) const {
  constexpr std::size_t budget_bytes_max = 64;
  if (!host.bidder().is_live(task.bid, from)) return true;  // Host refuses an award without a live bid
  const auto& terms = host.bidder().terms_of(task.bid);
  if (task.agreement->signature.is_zero() || !terms.exists())
    task.agreement = terms.exists() ? Shared(Agreement{.terms = terms}) : Shared<Agreement>();
  if (const auto* rental = terms.rental.empty() ? nullptr : rentals.named(terms.rental))
    if (rental->acceptance.budget != task.agreement->budget || billing::days_of(rental->contract) == 0) return false;
  return task.agreement->terms == terms && task.agreement->budget.size() <= budget_bytes_max &&
         task.agreement->cost_caps.size() <= cost_caps_max && !credit.refuse(from, terms.most());
}

std::optional<Reason> Billing::against_renter(Now now, const SiteName& from, const JobRequest& request) const {
  const auto& name = request.wishes.rental;
  if (name.empty()) return std::nullopt;
  const auto* rental = rentals.named(name);
  if (rental == nullptr || rental->offer().renter != from || !rentals.has_peer(*rental))
    return Reason(ReasonCode::rental_not_held, {{"rental", name}});
  return billing::why_not_on(*rental, rented_nodes.pool_named(rental->offer().day.pool), request, now.wall);
}

void Billing::complete(Now now, Effects& out) {
  for (auto& send : out.send_durable) {
    auto* award = std::get_if<Award>(&send.message);
    if (award == nullptr) continue;
    for (auto& task : award->tasks) {
      const auto* reserved = reservations.find(task.run);
      if (reserved && reserved->is_shared()) task.agreement = reserved->agreement;
      if (reserved) task.request = sent_to_rental(task.request, reserved->agreement.terms.rental);
    }
  }
  arrays.add_new_charges();
  for (auto& each : out.replies) {
    if (each.reply) billing::add_costs(now, *this, *each.reply);
  }
  bid_counts.keep_if_due(now, out);
  shown.apply(out);
  sync.send_news(now, out);
}

}  // namespace hansa
