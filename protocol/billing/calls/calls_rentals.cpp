// Calls that make and end rentals.
#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "messages/billing.hpp"
#include "messages/federation.hpp"
#include "messages/health.hpp"
#include "messages/rentals.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/billing/records/rules.hpp"
#include "protocol/billing/rental_views.hpp"

namespace hansa::billing {
namespace {

Status check_recovered(const Billing& books) {
  if (books.recovery.is_complete() || !keeps(MoneyRule::restore_awaits_renters)) return success();
  const auto awaited = books.recovery.awaited();
  return overloaded({ReasonCode::charges_awaited, {{"site", awaited.empty() ? "" : awaited.front().value}}});
}

Status check_renter(const Context& site, const SiteName& renter) {
  if (renter == site.self) return refusal(ReasonCode::rental_to_itself);
  if (site.peers.identity_of(renter).is_zero())
    return not_found({ReasonCode::site_not_found, {{"site", renter.value}}});
  if (!site.announces(renter, rentals_label))
    return refusal({ReasonCode::rentals_unknown_at, {{"site", renter.value}}});
  return success();
}

Status check_count(std::string_view field, std::uint64_t count, std::uint64_t most) {
  if (count > 0 && count <= most) return success();
  return usage_error({ReasonCode::rental_count_invalid, {{"field", field}, {"most", most}}});
}

Result<WallTime> first_day_of(const std::string& text, WallTime now, std::int32_t offset) {
  const auto from = parse_day(text, now, offset);
  const WallTime latest{now.unix_ms + rental_days_max * rental_day_ms};
  if (from && now.unix_ms < from->unix_ms + rental_day_ms && *from <= latest) return *from;
  return usage_error(
      {ReasonCode::rental_day_invalid, {{"first", format_day(now, offset)}, {"last", format_day(latest, offset)}}});
}

std::string next_rental_name(const Billing& books) {
  std::uint64_t last = 0;
  for (const auto& [id, rental] : books.rentals.all()) {
    if (books.rentals.is_host(rental))
      last = std::max<std::uint64_t>(last, std::stoull(rental.name().substr(rental.name().rfind('r') + 1)));
  }
  return books.site.self.value + "-r" + std::to_string(last + 1);
}

Result<RentalOffer> offer_text(Now now, const Billing& books, const OfferRental& call) {
  const auto& site = books.site;
  const auto* pool = books.rented_nodes.pool_named(call.pool);
  if (pool == nullptr) return not_found({ReasonCode::rental_pool_unknown, {{"pool", call.pool}}});
  for (const auto& valid : {check_renter(site, call.renter), check_count("days", call.days, rental_days_max),
                            check_count("nodes", call.nodes, rental_nodes_max),
                            check_count("valid_s", call.valid_s, rental_days_max * rental_day_ms / 1000),
                            check_amount("price", call.price, {}, {one_million * one_million})}) {
    if (!valid) return valid.error();
  }
  if (books.rented_nodes.rents_whole_pools() && call.nodes != pool->nodes)
    return refusal({ReasonCode::rental_of_whole_pool, {{"pool", pool->name}, {"nodes", pool->nodes}}});
  const auto from = first_day_of(call.from, now.wall, site.options.utc_offset_minutes);
  if (!from) return from.error();
  const auto expires = now.wall.unix_ms + static_cast<std::int64_t>(call.valid_s) * 1000;
  return RentalOffer{.host = site.self,
                     .renter = call.renter,
                     .host_key = site.crypto.identity(),
                     .renter_key = site.peers.identity_of(call.renter),
                     .day = {.price = {call.price, site.options.currency},
                             .units = static_cast<MicroUnits>(call.nodes) * pool->units_per_node() * one_million,
                             .time_limit = std::chrono::days(1),
                             .pool = pool->name,
                             .model = pool->model,
                             .rental = next_rental_name(books)},
                     .from = *from,
                     .days = static_cast<std::uint32_t>(call.days),
                     .utc_offset_minutes = site.options.utc_offset_minutes,
                     .made = now.wall,
                     .expires = {std::min(expires, from->unix_ms + rental_day_ms)}};
}

// Finds an equal offer that is still open, so that an operator who repeats the command does not make a second one.
const Rental* same_open_offer(const Rentals& rentals, RentalOffer text) {
  for (const auto& [id, rental] : rentals.all()) {
    const auto& its = rental.offer();
    text.day.rental = rental.name();
    const bool is_same = its.renter_key == text.renter_key && its.day == text.day && its.from == text.from;
    if (is_same && its.days == text.days && rental.contract.acts.empty()) return &rental;
  }
  return nullptr;
}

Result<std::string> rental_payer(const Billing& books, const Caller& caller, const AcceptRental& call) {
  const auto& budgets = books.budgets;
  auto name = call.budget;
  if (!call.organisation.empty() && organisation_of(name) != call.organisation)
    name = budget_of(call.organisation, name.empty() ? std::string(main_budget) : name);
  const auto* budget = name.empty() ? budgets.default_of(person_of(caller)) : budgets.find(name);
  if (budget == nullptr && !name.empty()) budget = budgets.selected_by(name);
  if (budget != nullptr && (budget->closed || !currencies_match(budget->currency, books.site.options.currency)))
    return refusal({ReasonCode::budget_closed, {{"budget", budget->name}}});
  if (budget != nullptr) return budget->name;
  if (!name.empty()) return no_budget(name);
  if (books.site.options.budget_required || !budgets.all().empty()) return usage_error(ReasonCode::rental_needs_budget);
  return name;
}

Status check_covered(Now now, const Billing& books, const RentalOffer& offer, const std::string& budget) {
  const auto currency = books.budgets.currency_of(budget);
  if (!currencies_match(offer.day.price.currency, currency))
    return refusal({ReasonCode::other_currency, {{"theirs", offer.day.price.currency}, {"ours", currency}}});
  const auto sum = price_of_days(offer, offer.days);
  Budgets::ByMonth costs;
  for (std::uint32_t day = 1; day <= offer.days; ++day)
    costs[month_of_rented_day(start_of_day(offer, day), books.site.month_at(now.wall))] += offer.day.most();
  const auto available = std::max(std::min(books.budgets.available(now, budget).value_or(amount_max),
                                           books.budgets.available_for(budget, costs).value_or(amount_max)),
                                  Amount{});
  if (sum <= available) return success();
  return refusal({ReasonCode::rental_not_covered,
                  {{"sum", format_money({sum, currency})},
                   {"budget", budget},
                   {"available", format_money({available, currency})}}});
}

}  // namespace

Status CallHandler::show(const Rental& rental, bool is_repeated) {
  report.repeated = is_repeated;
  auto& view = report.rentals.emplace_back(view_of(now, books, rental));
  if (const auto* sale = books.budgets.selling().find({rental.acceptance.job, Epoch{0}});
      sale && sale->terms->exists() && !caller.is_operator) {
    view.contract.offer.value.day = *sale->terms;
    view.charged += books.rentals.tally_of(rental).margin;
  }
  return success();
}

Result<const Rental*> CallHandler::rental_to_change(const std::string& name) const {
  if (auto recovered = check_recovered(books); !recovered) return recovered.error();
  if (const auto* rental = books.rentals.named(name)) return rental;
  return not_found({ReasonCode::rental_not_found, {{"rental", name}}});
}

Status CallHandler::operator()(const OfferRental& call) {
  if (auto recovered = check_recovered(books); !recovered) return recovered;
  auto text = offer_text(now, books, call);
  if (!text) return text.error();
  const bool is_draft = books.rented_nodes.needs_reservation();
  if (const auto* same = is_draft ? same_open_offer(books.rentals, *text) : nullptr) return show(*same, true);
  if (!books.rentals.has_room_for(*text)) return too_many("rentals", Rentals::offers_max);
  text->user = caller.user;
  text->nodes = books.rented_nodes.free_for(now.wall, *text);
  if (text->nodes.size() < call.nodes)
    return refusal({ReasonCode::rental_nodes_taken, {{"pool", call.pool}, {"free", text->nodes.size()}}});
  text->nodes.resize(call.nodes);
  std::ranges::sort(text->nodes);
  return show(books.rentals.offer(now, *text, is_draft, out));
}

Status CallHandler::operator()(const AcceptRental& call) {
  const auto found = rental_to_change(call.name);
  if (!found) return found.error();
  const auto& rental = **found;
  const auto& offer = rental.offer();
  if (books.rentals.is_host(rental)) return refusal({ReasonCode::rental_other_side, {{"site", offer.renter.value}}});
  const auto budget = rental_payer(books, caller, call);
  if (!budget) return budget.error();
  if (days_of(rental.contract) > 0 && act_of(rental.contract, RentalActKind::accept, false)) {
    if (rental.acceptance.budget == *budget) return show(rental, true);
    return refusal({ReasonCode::rental_of_other_budget, {{"rental", call.name}, {"budget", rental.acceptance.budget}}});
  }
  if (!rental.contract.acts.empty() || now.wall >= offer.expires)
    return refusal({ReasonCode::rental_offer_over, {{"rental", call.name}, {"site", offer.host.value}}});
  auto& selling = books.budgets.selling();
  if (const auto unsold = selling.why_not_sold(organisation_of(*budget), offer.day)) return refusal(*unsold);
  const auto sold_on = selling.terms_for(organisation_of(*budget), offer.day);
  auto sold = offer;
  if (sold_on->exists()) sold.day = *sold_on;
  if (auto covered = check_covered(now, books, sold, *budget); !covered) return covered;
  RentalAct act{.user = caller.user,
                .job = {books.site.store, books.site.take_job_number(out)},
                .budget = *budget,
                .month = books.site.month_at(now.wall)};
  for (std::uint32_t day = 0; day < offer.days; ++day)
    act.awards.push_back(books.site.crypto.sign(award_kind, to_bytes(award_of_day(offer, act, day))));
  if (selling.was_ever_set()) {
    const Sale sale{{act.job, Epoch{0}}, sold_on};
    selling.put(sale, out);
    books.booking.seal(now, {sale}, out, offer.host);
  }
  books.rentals.add(now, rental, std::move(act), out);
  return show(rental);
}

Status CallHandler::operator()(const EndRental& call) {
  const auto found = rental_to_change(call.name);
  if (!found) return found.error();
  const auto& rental = **found;
  const bool is_host = books.rentals.is_host(rental);
  if (state_of(rental.contract, now.wall) >= RentalState::ended || act_of(rental.contract, RentalActKind::end, is_host))
    return show(rental, true);
  RentalAct act{.kind = RentalActKind::end, .user = caller.user};
  if (is_host && !is_binding(rental.contract)) {
    act.kind = RentalActKind::withdraw;
    act.why = Withdrawal::by_host;
  }
  books.rentals.add(now, rental, std::move(act), out);
  return show(rental);
}

Status CallHandler::operator()(const ListRentals& call) {
  const auto* named = books.rentals.named(call.name);
  for (const auto& [id, rental] : books.rentals.all()) {
    if ((call.name.empty() || named == &rental) && sees_rental(books, caller, rental)) (void)show(rental);
  }
  std::ranges::sort(report.rentals, {}, [](const RentalView& view) { return view.contract.offer.value.made; });
  if (call.name.empty() || !report.rentals.empty()) return success();
  return not_found({ReasonCode::rental_not_found, {{"rental", call.name}}});
}

}  // namespace hansa::billing
