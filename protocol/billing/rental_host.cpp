#include "protocol/billing/rental_host.hpp"

#include <algorithm>

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {
namespace {

// The interval at which the daemon records that it is still running and serving an active rental. The renter pays only
// up to the last record, so a crash costs the host at most this much more than the outage.
constexpr std::int64_t attendance_ms = 60'000;

void add_missing_time(const RentalOffer& offer, WallTime begin, WallTime end, std::uint32_t nodes, Shortfall& to) {
  to.node_ms.resize(std::max<std::size_t>(to.node_ms.size(), days_begun(offer, end)));
  for (std::uint32_t day = 0; day < to.node_ms.size(); ++day) {
    const auto from = std::max(begin, start_of_day(offer, day));
    const auto until = std::min(end, start_of_day(offer, day + 1));
    if (from < until) to.node_ms[day] += (until.unix_ms - from.unix_ms) * nodes;
  }
}

Shortfall shortfall_until(const Rental& rental, WallTime now) {
  auto shortfall = rental.shortfall;
  if (!shortfall.since.known()) return {.since = now};
  add_missing_time(rental.offer(), shortfall.since, now, shortfall.nodes, shortfall);
  shortfall.since = std::max(now, shortfall.since);
  return shortfall;
}

struct RentalHost {
  Now now;
  Billing& books;
  Effects& out;

  bool are_free(const Rental& rental, const NodeNumbers& nodes) const {
    auto free = books.rented_nodes.free_for(now.wall, rental.offer(), rental.id);
    std::ranges::sort(free);
    return nodes.size() >= rental.offer().nodes.size() && std::ranges::includes(free, nodes);
  }

  // Turns a draft into an offer once Slurm has reserved its nodes. That invalidates `draft`.
  void offer_if_reserved(const Rental& draft) {
    auto offer = draft.offer();
    offer.nodes = books.rented_nodes.reserved_for(now, offer);
    if (offer.nodes.size() != draft.offer().nodes.size() || !are_free(draft, offer.nodes)) return;
    books.rentals.drop_draft(draft.id, out);
    books.rentals.offer(now, offer, false, out);
  }

  Withdrawal against_acceptance(const Rental& rental) const {
    const auto& offer = rental.offer();
    const auto store = books.site.peers.store_of(offer.renter);
    if (!store.is_zero() && store != rental.acceptance.job.store) return Withdrawal::renter_restored;
    if (books.credit.refuse(offer.renter, price_of_days(offer, offer.days))) return Withdrawal::credit_limit;
    const bool is_name_taken = is_binding(books.rentals.named(rental.name())->contract);
    if (is_name_taken || !are_free(rental, books.rented_nodes.of(now.wall, rental))) return Withdrawal::nodes_taken;
    return Withdrawal::none;
  }

  void decide(const Rental& rental) {
    const auto* acceptance = acceptance_of(rental.contract, books.site.crypto);
    auto why = acceptance ? against_acceptance(rental) : Withdrawal::none;
    if (now.wall >= rental.offer().expires) why = Withdrawal::expired;
    if (act_of(rental.contract, RentalActKind::end, false)) why = Withdrawal::by_renter;
    if (why != Withdrawal::none)
      return books.rentals.add(now, rental, {.kind = RentalActKind::withdraw, .why = why}, out);
    if (acceptance == nullptr) return;
    const auto hash = books.site.crypto.hash(acceptance->bytes);
    books.rentals.add(now, rental, {.kind = RentalActKind::confirm, .confirmed = hash}, out);
  }

  // Ends a rental early once that is agreed. It waits while a non-preemptible run would outlast the last paid day.
  void close_if_agreed(const Rental& rental) {
    const auto& contract = rental.contract;
    const bool by_host = act_of(contract, RentalActKind::end, true) != nullptr;
    const bool by_renter = act_of(contract, RentalActKind::end, false) != nullptr;
    const bool is_gone = books.site.peers.all() && !books.rentals.has_peer(rental);
    const auto days = days_begun(rental.offer(), now.wall);
    if (!by_host || !(by_renter || is_gone) || days >= days_of(contract)) return;
    for (const auto& run : books.rented_nodes.runs_in(now.wall, rental.offer().day.pool)) {
      if (run.rental() == rental.name() && run.is_firm() && run.end > start_of_day(rental.offer(), days)) return;
    }
    books.rentals.add(now, rental, {.kind = RentalActKind::close, .days = days}, out);
  }

  // Returns the time from which the daemon counts as having been down; nothing if it has run all the time.
  std::optional<WallTime> absent_since(const Rental& rental) const {
    const auto& noted = rental.shortfall;
    if (noted.counted_by == books.site.store) return rental.is_unattended ? std::optional(noted.since) : std::nullopt;
    // Release 0.4.0 did not record that it ran, so after an upgrade a missing record is no sign of an absence.
    if (noted.counted_by.is_zero() && rental.is_unattended && books.recovery.is_complete()) return std::nullopt;
    // After a restore, count from the last sign of life in the backup, or else from the rental's confirmation.
    return noted.since.known() ? noted.since : act_of(rental.contract, RentalActKind::confirm, true)->at;
  }

  // Counts the daemon's downtime as missing node time. No job could start then, so a node was delivered only while its
  // run went on. Returns false while the backend is still looking for the runs.
  bool count_absence(const Rental& rental) {
    const auto missed = absent_since(rental);
    if (!missed) return true;
    auto ends = books.rented_nodes.ends_of_work(now.wall, rental);
    if (!ends) return false;
    std::ranges::sort(*ends, std::greater());
    ends->resize(rental.offer().nodes.size() - rental.shortfall.nodes);
    auto shortfall = shortfall_until(rental, now.wall);
    for (const auto end : *ends) add_missing_time(rental.offer(), std::max(*missed, end), now.wall, 1, shortfall);
    shortfall.counted_by = books.site.store;
    books.rentals.set_shortfall(rental, std::move(shortfall), out);
    return true;
  }

  void count_missing_nodes(const Rental& rental) {
    const auto& nodes = books.rented_nodes;
    const auto& before = rental.shortfall;
    const bool is_active = state_of(rental.contract, now.wall) == RentalState::active;
    const bool can_tell = is_active && (nodes.is_known() || nodes.is_closed);
    const auto missing = can_tell ? nodes.missing_of(now.wall, rental) : before.nodes;
    const bool is_due = is_active && now.wall.unix_ms >= before.since.unix_ms + attendance_ms;
    if (missing == before.nodes && !is_due && before.counted_by == books.site.store) return;
    auto shortfall = shortfall_until(rental, now.wall);
    shortfall.nodes = missing;
    shortfall.counted_by = books.site.store;
    books.rentals.set_shortfall(rental, std::move(shortfall), out);
  }

  Charge charge_for(const Rental& rental, std::uint32_t day) const {
    const auto& offer = rental.offer();
    const auto award = award_of_day(offer, rental.acceptance, day);
    Charge line{
        .run = award.run,
        .job_name = rental.name(),
        .user = award.user,
        .agreement = award.agreement,
        .nodes = static_cast<std::uint32_t>(offer.nodes.size()),
        .billed_units = offer.day.units,
        .started = std::max(start_of_day(offer, day), act_of(rental.contract, RentalActKind::confirm, true)->at),
        .ended = start_of_day(offer, day + 1)};
    const auto lost = shortfall_until(rental, now.wall).node_ms;
    const std::chrono::milliseconds missing(day < lost.size() ? lost[day] / line.nodes : 0);
    line.usage.elapsed = std::chrono::milliseconds(line.ended.unix_ms - line.started.unix_ms);
    line.billed_time = std::max(Duration{0}, line.usage.elapsed - missing);
    line.amount = allowed_for(line, offer.day);
    return line;
  }

  void charge_days(const Rental& rental) {
    const auto& offer = rental.offer();
    const ChargeList list{.host = offer.host,
                          .origin = offer.renter,
                          .host_key = offer.host_key,
                          .origin_key = offer.renter_key,
                          .currency = offer.day.price.currency};
    for (std::uint32_t day = 0; day < days_of(rental.contract) && start_of_day(offer, day + 1) <= now.wall; ++day) {
      if (!books.rentals.is_charged(rental, day)) books.booking.write(now, list, charge_for(rental, day), out);
    }
  }

  // Confirms, ends and charges one rental as due. A restored host waits until peers have sent back what it did before.
  void attend_to(const Rental& rental) {
    const auto& nodes = books.rented_nodes;
    const bool is_hasty = !keeps(MoneyRule::restore_awaits_renters);
    if (!is_binding(rental.contract) && nodes.is_known() && (books.recovery.is_complete() || is_hasty)) {
      decide(rental);
      if (rental.is_draft && days_of(rental.contract) > 0) return offer_if_reserved(rental);
    }
    if (!is_binding(rental.contract) || !count_absence(rental)) return;
    count_missing_nodes(rental);
    if (books.recovery.awaits(rental.offer().renter) && !is_hasty) return;
    if (nodes.is_known()) close_if_agreed(rental);
    charge_days(rental);
  }
};

std::vector<const Rental*> unfinished_rentals(const Rentals& rentals) {
  std::vector<const Rental*> found;
  for (const auto& [id, rental] : rentals.all()) {
    if (rentals.is_host(rental) && rentals.days_charged(rental) < days_of(rental.contract)) found.push_back(&rental);
  }
  return found;
}

}  // namespace

bool may_have_lost_days(const Billing& books, const Rental& rental) {
  return books.rentals.is_host(rental) && is_binding(rental.contract) && books.recovery.awaits(rental.offer().renter) &&
         books.rentals.days_charged(rental) < days_of(rental.contract);
}

void waive_lost_days(Now now, Billing& books, Effects& out) {
  for (const auto* rental : unfinished_rentals(books.rentals)) {
    if (!may_have_lost_days(books, *rental)) continue;
    const auto& offer = rental->offer();
    auto shortfall = shortfall_until(*rental, now.wall);
    shortfall.node_ms.resize(offer.days);
    for (std::uint32_t day = 0; day < offer.days && start_of_day(offer, day + 1) <= now.wall; ++day)
      shortfall.node_ms[day] = rental_day_ms * std::ssize(offer.nodes);
    books.rentals.set_shortfall(*rental, std::move(shortfall), out);
  }
}

void record_attendance(Now now, Billing& books, Effects& out) {
  for (const auto* rental : unfinished_rentals(books.rentals)) {
    const bool is_counted = !rental->is_unattended && rental->shortfall.counted_by == books.site.store;
    if (is_counted) books.rentals.set_shortfall(*rental, shortfall_until(*rental, now.wall), out);
  }
}

std::optional<WallTime> attend_to_rentals(Now now, Billing& books, Effects& out) {
  for (const auto* rental : unfinished_rentals(books.rentals)) RentalHost{now, books, out}.attend_to(*rental);
  std::optional<WallTime> next;
  for (const auto* rental : unfinished_rentals(books.rentals)) {
    const auto& offer = rental->offer();
    auto due = is_binding(rental->contract) ? start_of_day(offer, days_begun(offer, now.wall)) : offer.expires;
    if (due <= now.wall) due = {now.wall.unix_ms + rental_day_ms};  // overdue because it waits for a peer
    if (is_binding(rental->contract) && now.wall >= offer.from) {
      const WallTime attendance{rental->shortfall.since.unix_ms + attendance_ms};
      due = std::min(due, attendance > now.wall ? attendance : WallTime{now.wall.unix_ms + attendance_ms});
    }
    next = std::min(due, next.value_or(due));
  }
  return next;
}

}  // namespace hansa::billing
