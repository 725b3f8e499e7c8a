#include "tests/sim/rental_checker.hpp"

#include <algorithm>

#include "src/simulator/engine/event_text.hpp"
#include "src/simulator/engine/fake_signatures.hpp"

namespace hansa::sim {
namespace {

std::size_t nodes_within(const RentalOffer& offer, const Allocation& allocation) {
  const auto is_rented = [&](const NodeShare& share) { return std::ranges::count(offer.nodes, share.node) > 0; };
  return allocation.pool == offer.day.pool
             ? static_cast<std::size_t>(std::ranges::count_if(allocation.nodes, is_rented))
             : 0;
}

bool share_a_node_and_day(const RentalContract& one, const RentalContract& other) {
  const auto &a = one.offer.value, &b = other.offer.value;
  return a.host == b.host && a.day.pool == b.day.pool &&
         std::ranges::find_first_of(a.nodes, b.nodes) != a.nodes.end() &&
         std::max(a.from, b.from) < std::min(billing::end_of(one), billing::end_of(other));
}

// A later backup may bring back a charge that both sites had lost, and that the host has written again. The host must
// then correct the later of the two to zero (B25a).
bool is_withdrawn_double(const Charge& charge, const std::vector<ChargeRow>& rows) {
  auto left = charge.amount;
  bool is_later = false;
  for (const auto& row : rows) {
    const auto& line = row.charge.value;
    if (line.run != charge.run) continue;
    if (line.corrects == charge.id) left += line.amount;
    is_later |= line.is_of_a_run() && std::tie(line.written, line.id) < std::tie(charge.written, charge.id);
  }
  return is_later && left.is_zero();
}

}  // namespace

std::vector<billing::Rental> RentalChecker::rentals_at(const SiteName& site) {
  return billing::rental_table.load(federation_.site(site).disk().documents());
}

bool RentalChecker::knows_end_before(const SiteName& site, const JobId& day) {
  return std::ranges::any_of(rentals_at(site), [&](const billing::Rental& rental) {
    const auto* acceptance = billing::acceptance_of(rental.contract, FakeSignatures(site.value));
    return acceptance && acceptance->value.job.store == day.store && acceptance->value.job.number == day.number &&
           std::cmp_less(billing::days_of(rental.contract), day.task);
  });
}

bool RentalChecker::has_other_charge(const SiteName& site, const ChargeRow& day) {
  const auto& charge = day.charge.value;
  const auto rows =
      federation_.site(site).disk().charges().of_job({day.origin, charge.run.job.number, charge.run.job.task});
  return std::ranges::any_of(rows, [&](const ChargeRow& row) {
    return row.charge.value.run == charge.run && row.charge.value.id != charge.id;
  });
}

void RentalChecker::durable(const SiteName& at, const StoreRecord& record) {
  const auto* document = std::get_if<PutDocument>(&record);
  if (document && document->name.starts_with(billing::rental_table.prefix))
    on(at, billing::from_bytes<billing::Rental>(document->bytes)->contract);
  if (contracts_.empty()) return;
  if (const auto* run = std::get_if<PutRun>(&record); run && !arrivals_.contains(run->record.key))
    arrivals_[run->record.key] = {federation_.timeline().now(), run->record.accepted_at, rentals_at(at)};
  const auto* put = std::get_if<PutCharge>(&record);
  if (put == nullptr || put->row->charge.value.agreement.terms.rental.empty()) return;
  const auto& charge = put->row->charge.value;
  if (at == put->row->origin) ++seen_[is_rented_day(charge.run) ? "rentals: days charged" : "rentals: runs charged"];
  if (is_rented_day(charge.run) && at == put->row->host && !end_was_known_.contains(charge.run))
    end_was_known_[charge.run] =
        knows_end_before(at, charge.run.job) || knows_end_before(put->row->origin, charge.run.job);
  if (is_rented_day(charge.run) && charge.is_of_a_run() && days_written_.insert(charge.id).second &&
      (has_other_charge(put->row->host, *put->row) || has_other_charge(put->row->origin, *put->row)))
    verdict_.broken("money 13: a day of " + charge.agreement.terms.rental + " is charged twice");
  if (!is_rented_day(charge.run) && !charge.amount.is_zero())
    verdict_.broken("money 13: " + brief(charge.run) + " is charged on rented nodes");
}

void RentalChecker::on(const SiteName& at, const RentalContract& contract) {
  if (!billing::is_authentic(contract, FakeSignatures(at.value))) verdict_.broken("a contract does not verify");
  auto& known = contracts_.try_emplace(contract.offer.bytes, RentalContract{contract.offer}).first->second;
  for (const auto& act : contract.acts) {
    if (!billing::add_act(known, act)) continue;
    constexpr const char* words[] = {"accepted", "confirmed", "withdrawn ", "ends signed", "ended early"};
    ++seen_["rentals: " + (words[static_cast<int>(act.value.kind)] + std::string(billing::word_of(act.value.why)))];
    if (act.value.kind == RentalActKind::confirm && !wiped_.contains(at)) check_alone(known);
  }
}

// Against what any site still has on its disk, also if the host has forgotten it.
void RentalChecker::check_alone(const RentalContract& confirmed) {
  for (const auto& site : federation_.sites()) {
    for (const auto& other : rentals_at(site->name())) {
      const auto known = contracts_.find(other.contract.offer.bytes);
      if (known == contracts_.end() || &known->second == &confirmed || !billing::is_binding(other.contract)) continue;
      if (share_a_node_and_day(confirmed, known->second))
        verdict_.broken("money 11: " + confirmed.offer.value.day.rental + " has a node of " + other.name());
    }
  }
}

// A clock that was set while the run waited may have carried it into a rental.
void RentalChecker::started(const SiteName& at, const StartRun& command) {
  const auto arrival = arrivals_.find(command.run);
  if (arrival == arrivals_.end()) return;
  const auto& [since, accepted, rentals] = arrival->second;
  const auto now = federation_.site(at).clock().both().wall;
  const auto waited_ms = (federation_.timeline().now() - since) / std::chrono::milliseconds(1);
  const bool clock_was_set = std::abs(now.unix_ms - accepted.unix_ms - waited_ms) > 60'000;
  const WallTime end{accepted.unix_ms + command.request->resources.time_limit / std::chrono::milliseconds(1)};
  bool is_in_place = command.request->wishes.rental.empty();
  for (const auto& rental : rentals) {
    const auto inside = rental.offer().host == at ? nodes_within(rental.offer(), command.allocation) : 0;
    if (inside == 0 || !billing::is_binding(rental.contract)) continue;
    if (rental.name() == command.request->wishes.rental) {
      is_in_place |= inside == command.allocation.nodes.size() && rental.offer().renter == command.origin;
    } else if (const auto until = billing::end_of(contracts_.at(rental.contract.offer.bytes));
               !clock_was_set && !wiped_.contains(at) && std::max(now, rental.offer().from) < std::min(end, until)) {
      verdict_.broken("money 12: " + brief(command.run) + " reaches into " + rental.name());
    }
  }
  if (!is_in_place) verdict_.broken("money 12: " + brief(command.run) + " runs for nothing beside its rental");
}

std::vector<std::string> RentalChecker::unrest() {
  std::vector<std::string> found;
  for (const auto& site : federation_.sites()) {
    for (const auto& rental : rentals_at(site->name())) {
      const auto theirs = rentals_at(site->name() == rental.offer().host ? rental.offer().renter : rental.offer().host);
      if (std::ranges::count(theirs, rental.contract, &billing::Rental::contract) != 1)
        found.push_back("money 7: the two copies of " + rental.name() + " differ");
      if (billing::is_binding(rental.contract)) count_days(site->name(), rental.contract, found);
    }
  }
  return found;
}

void RentalChecker::count_days(const SiteName& at, const RentalContract& contract, std::vector<std::string>& found) {
  const auto& offer = contract.offer.value;
  const auto& job = billing::acceptance_of(contract, FakeSignatures(at.value))->value.job;
  for (std::uint32_t day = 1; day <= offer.days; ++day) {
    const RunKey key{{job.store, job.number, static_cast<std::int32_t>(day)}, {}};
    int count = 0;
    const auto rows = federation_.site(at).disk().charges().of_job({offer.renter, job.number, key.job.task});
    for (const auto& row : rows) {
      if (row.charge.value.run != key || !row.charge.value.is_of_a_run()) continue;
      const bool is_refused = row.fault == ChargeFault::charged_twice && row.booked.amount.is_zero();
      if (at == offer.host ? is_withdrawn_double(row.charge.value, rows) : is_refused) continue;
      ++count;
      if (row.booked.amount != row.charge.value.amount || row.booked.amount > offer.day.most())
        found.push_back("money 13: a day of " + offer.day.rental + " is booked wrongly at " + at.value);
    }
    // Both sites had lost the early end when the day was charged, and a later backup brought it back.
    if (count == 1 && end_was_known_.contains(key) && !end_was_known_.at(key)) continue;
    if (count != (day <= billing::days_of(contract) ? 1 : 0))
      found.push_back("money 13: a day of " + offer.day.rental + " has " + std::to_string(count) + " charges at " +
                      at.value);
  }
}

}  // namespace hansa::sim
