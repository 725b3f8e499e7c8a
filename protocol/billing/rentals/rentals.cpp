#include "protocol/billing/rentals/rentals.hpp"

#include <algorithm>

namespace hansa::billing {
namespace {

constexpr std::size_t contracts_per_message = 4;

std::string tally_key(const SiteName& renter, const std::string& rental) {
  return renter.value + "/" + rental;
}

Month month_in_rental(const Rental& rental, std::uint32_t day) {
  const auto accepted = rental.acceptance.month;
  return rental.follows_calendar ? month_of_rented_day(start_of_day(rental.offer(), day + 1), accepted) : accepted;
}

}  // namespace

Rentals::Rentals(const Context& site, ChargeLists& lists, Reservations& reservations, Booking& booking,
                 const Recovery& recovery)
    : site_(site), reservations_(reservations), booking_(booking), recovery_(recovery) {
  booking.on_returned_contract = [this](Now now, const auto& copy, Effects& out) { take_back(now, copy, out); };
  lists.on_rented = [this](const ChargeRow& row, Effects& out) { count(row, out); };
  lists.month_of_day = [this](const Charge& line) { return month_of_day(line); };
}

void Rentals::restore(const Documents& documents) {
  for (auto& rental : rental_table.load(documents)) keep(std::move(rental)).is_unattended = true;
  for (const auto& tally : rental_tally_table.load(documents)) tallies_[tally.key] = tally;
}

Rental& Rentals::keep(Rental rental) {
  const auto id = rental.id = site_.crypto.hash(rental.contract.offer.bytes);
  rental.version = site_.crypto.hash(to_bytes(rental.contract));
  if (const auto* acceptance = acceptance_of(rental.contract, site_.crypto)) rental.acceptance = acceptance->value;
  ++changes_;
  return all_[id] = std::move(rental);
}

const Rental& Rentals::save(Now now, Rental rental, Effects& out) {
  if (rental.acceptance.awards.empty()) rental.follows_calendar = true;  // not accepted until now
  const auto& kept = keep(std::move(rental));
  rental_table.put(to_hex(kept.id), kept, out);
  if (!is_host(kept)) set_days_aside(kept, out);
  to_tell_.insert(peer_of(kept));
  out.events.push_back({.kind = "rental_changed", .at = now.wall, .site = peer_of(kept), .text = kept.name()});
  return kept;
}

const Rental& Rentals::offer(Now now, const RentalOffer& text, bool is_draft, Effects& out) {
  const auto bytes = to_bytes(text);
  return save(now, {{{text, bytes, site_.crypto.sign(rental_offer_kind, bytes)}}, is_draft}, out);
}

void Rentals::add(Now now, const Rental& rental, RentalAct act, Effects& out) {
  act.offer = rental.id;
  act.by_host = is_host(rental);
  act.at = now.wall;
  const auto bytes = to_bytes(act);
  auto changed = rental;
  if (!add_act(changed.contract, {std::move(act), bytes, site_.crypto.sign(rental_act_kind, bytes)})) return;
  const auto& saved = save(now, std::move(changed), out);
  if (is_host(saved) && act_of(saved.contract, RentalActKind::confirm, true))
    booking_.seal(now, {ConfirmedContract{to_bytes(saved.contract)}}, out);
}

void Rentals::drop_draft(ContentHash id, Effects& out) {
  rental_table.drop(to_hex(id), out);
  all_.erase(id);
}

void Rentals::set_shortfall(const Rental& rental, Shortfall shortfall, Effects& out) {
  all_.at(rental.id).shortfall = std::move(shortfall);
  all_.at(rental.id).is_unattended = false;
  rental_table.put(to_hex(rental.id), rental, out);
}

void Rentals::set_days_aside(const Rental& rental, Effects& out) {
  const auto& text = rental.offer();
  for (const auto& act : rental.contract.acts) {
    if (act.value.kind != RentalActKind::accept) continue;
    const auto days = act.value.job == rental.acceptance.job ? days_of(rental.contract) : 0;
    for (std::uint32_t day = 0; day < text.days; ++day) {
      const auto award = award_of_day(text, act.value, day);
      if (day >= days) reservations_.release(award.run, out);
      if (day >= days || is_charged(rental, day) || reservations_.find(award.run)) continue;
      reservations_.put_as_sold({.run = award.run,
                                 .host = text.host,
                                 .host_key = text.host_key,
                                 .user = award.user,
                                 .agreement = award.agreement,
                                 .day_month = month_in_rental(rental, day)},
                                out);
      // After a restore, the voucher's remaining cap may be unknown, so days of a former store get no promise here.
      if (award.run.job.store == site_.store) reservations_.promise_voucher(award.run, out);
    }
  }
}

// After a restore, charges return before their contract. The month is then derived from the charge itself.
Month Rentals::month_of_day(const Charge& line) const {
  const auto& day = line.run.job;
  for (const auto& [id, rental] : all_) {
    if (rental.acceptance.job.store == day.store && rental.acceptance.job.number == day.number)
      return month_in_rental(rental, static_cast<std::uint32_t>(day.task) - 1);
  }
  return month_of_rented_day(line.ended, line.agreement.month);
}

void Rentals::count(const ChargeRow& row, Effects& out) {
  const auto& charge = row.charge.value;
  const auto key = tally_key(row.origin, charge.agreement.terms.rental);
  const auto* rental = named(charge.agreement.terms.rental);
  if (rental ? rental->offer().host != row.host : row.fault != ChargeFault::none || !charge.is_of_a_run()) return;
  auto& tally = tallies_[key];
  tally.key = key;
  tally.charged += row.booked.amount;
  tally.margin += row.margin;
  if (!is_rented_day(charge.run)) {
    tally.unit_hours_used += static_cast<double>(charge.billed_units) / 1e6 * seconds(charge.usage.elapsed) / 3600;
  } else if (charge.is_of_a_run() && !std::ranges::binary_search(tally.days, charge.run.job)) {
    tally.days.insert(std::ranges::lower_bound(tally.days, charge.run.job), charge.run.job);
  }
  rental_tally_table.put(key, tally, out);
}

const RentalTally& Rentals::tally_of(const Rental& rental) const {
  static const RentalTally none;
  const auto found = tallies_.find(tally_key(rental.offer().renter, rental.name()));
  return found == tallies_.end() ? none : found->second;
}

bool Rentals::is_charged(const Rental& rental, std::uint32_t day) const {
  return std::ranges::binary_search(tally_of(rental).days,
                                    award_of_day(rental.offer(), rental.acceptance, day).run.job);
}

std::uint32_t Rentals::days_charged(const Rental& rental) const {
  const auto& job = rental.acceptance.job;
  const auto is_its = [&](const JobId& day) { return day.store == job.store && day.number == job.number; };
  return static_cast<std::uint32_t>(std::ranges::count_if(tally_of(rental).days, is_its));
}

Amount Rentals::still_due(const IdentityKey& renter) const {
  Amount sum;
  for (const auto& [id, rental] : all_) {
    if (rental.offer().renter_key != renter || !is_binding(rental.contract)) continue;
    const auto days = days_of(rental.contract);
    sum += price_of_days(rental.offer(), days - std::min(days, days_charged(rental)));
  }
  return sum;
}

const SiteName& Rentals::peer_of(const Rental& rental) const {
  return is_host(rental) ? rental.offer().renter : rental.offer().host;
}

bool Rentals::has_peer(const Rental& rental) const {
  const auto& key = is_host(rental) ? rental.offer().renter_key : rental.offer().host_key;
  return site_.peers.identity_of(peer_of(rental)) == key;
}

bool Rentals::is_shared_with(const Rental& rental, const SiteName& peer) const {
  return !rental.is_draft && peer_of(rental) == peer && has_peer(rental);
}

std::vector<ContentHash> Rentals::versions_with(const SiteName& peer) const {
  std::vector<ContentHash> versions;
  for (const auto& [id, rental] : all_) {
    if (is_shared_with(rental, peer)) versions.push_back(rental.version);
  }
  std::ranges::sort(versions);
  return versions;
}

bool Rentals::is_settled(const SiteName& peer) const {
  const auto listed = theirs_.find(peer);
  return listed == theirs_.end() ? versions_with(peer).empty() : versions_with(peer) == listed->second;
}

Shared<RentalNews> Rentals::news_for(const SiteName& peer) const {
  RentalNews news{.listed = true, .held = versions_with(peer)};
  const auto listed = theirs_.find(peer);
  if (listed == theirs_.end()) return news.held.empty() ? Shared<RentalNews>() : Shared(std::move(news));
  for (const auto& [id, rental] : all_) {
    const bool lacks = is_shared_with(rental, peer) && !std::ranges::binary_search(listed->second, rental.version);
    if (lacks && news.contracts.size() < contracts_per_message) news.contracts.emplace_back(to_bytes(rental.contract));
  }
  return news;
}

void Rentals::hear(Now now, const SiteName& from, const RentalNews& news, bool has_charges, Effects& out) {
  if (news.held.size() > 2 * offers_max || news.contracts.size() > contracts_per_message) return;
  if (!std::ranges::is_sorted(news.held)) return;
  for (const auto& bytes : news.contracts) {
    if (has_charges) merge(now, from, *bytes, out);
  }
  if (news.held.empty() && versions_with(from).empty()) return greeted(from);
  if (!theirs_.contains(from) || theirs_[from] != news.held) to_tell_.insert(from);
  theirs_[from] = news.held;
}

void Rentals::merge(Now now, const SiteName& from, const std::string& bytes, Effects& out) {
  const auto theirs = from_bytes<RentalContract>(bytes);
  if (!theirs) return;
  const auto& text = theirs->offer.value;
  const auto known = all_.find(site_.crypto.hash(theirs->offer.bytes));
  auto merged = known == all_.end() ? Rental{{theirs->offer}} : known->second;
  const bool is_party = is_host(merged) ? text.host == site_.self
                                        : text.renter == site_.self && text.renter_key == site_.crypto.identity();
  if (!is_party || !is_shared_with(merged, from) || (known == all_.end() && !has_room_for(text))) return;
  bool has_news = known == all_.end();
  for (const auto& act : theirs->acts) has_news = add_act(merged.contract, act) || has_news;
  if (has_news && is_authentic(merged.contract, site_.crypto)) save(now, std::move(merged), out);
}

// Restores a contract from a peer's backup, but only during recovery, when charging waits. Later, the host could charge
// a day again before that day's first charge has come back.
void Rentals::take_back(Now now, const ConfirmedContract& copy, Effects& out) {
  const auto contract = from_bytes<RentalContract>(copy.bytes);
  if (contract && !recovery_.is_complete()) merge(now, contract->offer.value.renter, copy.bytes, out);
}

bool Rentals::has_room_for(const RentalOffer& text) const {
  const auto is_alike = [&](const auto& each) {
    return each.second.offer().host_key == text.host_key && each.second.offer().renter_key == text.renter_key;
  };
  return std::cmp_less(std::ranges::count_if(all_, is_alike), offers_max);
}

const Rental* Rentals::named(const std::string& name) const {
  const auto rank = [](const Rental& rental) { return std::pair(is_binding(rental.contract), rental.offer().made); };
  const Rental* found = nullptr;
  for (const auto& [id, rental] : all_) {
    if (rental.name() == name && (found == nullptr || rank(*found) < rank(rental))) found = &rental;
  }
  return found;
}

}  // namespace hansa::billing
