#include "protocol/billing/records/contract.hpp"
#include "src/gateway/money/routes_billing.hpp"

namespace hansa::gateway {
namespace {

const FormField<OfferRental> rental_offer_fields[] = {
    {"to", [](const json& v, OfferRental& f) { return read_site(v, f.renter); }},
    {"pool", [](const json& v, OfferRental& f) { return read_word(v, f.pool); }},
    {"nodes", [](const json& v, OfferRental& f) { return read_count(v, f.nodes); }},
    {"from", [](const json& v, OfferRental& f) { return read_word(v, f.from); }},
    {"days", [](const json& v, OfferRental& f) { return read_count(v, f.days); }},
    {"price", [](const json& v, OfferRental& f) { return read_money(v, f.price); }},
    {"valid_s", [](const json& v, OfferRental& f) { return read_count(v, f.valid_s); }},
};

const FormField<AcceptRental> rental_acceptance_fields[] = {
    {"budget", [](const json& v, AcceptRental& f) { return read_word(v, f.budget); }},
    {"organisation", [](const json& v, AcceptRental& f) { return read_word(v, f.organisation); }},
};

nlohmann::ordered_json rental_signers(const RentalContract& contract, RentalActKind of_host, RentalActKind of_renter) {
  auto sites = nlohmann::ordered_json::array();
  if (billing::act_of(contract, of_host, true)) sites.push_back(contract.offer.value.host.value);
  if (billing::act_of(contract, of_renter, false)) sites.push_back(contract.offer.value.renter.value);
  return sites;
}

nlohmann::ordered_json rental_json(const RentalView& view) {
  const auto& offer = view.contract.offer.value;
  const auto* withdrawal = billing::act_of(view.contract, RentalActKind::withdraw, true);
  return {{"id", offer.day.rental},
          {"state", billing::word_of(view.state)},
          {"withdrawn", billing::word_of(withdrawal ? withdrawal->why : Withdrawal::none)},
          {"host", offer.host.value},
          {"renter", offer.renter.value},
          {"is_host", view.is_host},
          {"budget", view.budget},
          {"job", view.job == 0 ? "" : format_job(offer.renter, {.number = view.job})},
          {"pool", offer.day.pool},
          {"model", offer.day.model},
          {"nodes", offer.nodes.size()},
          {"units", offer.day.units / one_million},
          {"first_day", billing::format_day(offer.from, offer.utc_offset_minutes)},
          {"days", view.days},
          {"from", time_json(offer.from)},
          {"until", time_json(billing::start_of_day(offer, view.days))},
          {"expires", time_json(offer.expires)},
          {"currency", offer.day.price.currency},
          {"unit_price", format_amount(offer.day.price.amount)},
          {"day_price", format_amount(offer.day.most())},
          {"total", format_amount(billing::price_of_days(offer, view.days))},
          {"days_charged", view.days_charged},
          {"charged", format_amount(view.charged)},
          {"unit_hours", view.unit_hours},
          {"unit_hours_used", view.unit_hours_used},
          {"utilisation", view.unit_hours > 0 ? std::clamp(view.unit_hours_used / view.unit_hours, 0.0, 1.0) : 0},
          {"units_in_use", view.units_in_use},
          {"nodes_missing", view.nodes_missing},
          {"signed_by", rental_signers(view.contract, RentalActKind::confirm, RentalActKind::accept)},
          {"end_signed_by", rental_signers(view.contract, RentalActKind::end, RentalActKind::end)},
          {"command", view.command},
          {"rests_on_taints", view.rests_on_taints}};
}

nlohmann::ordered_json one_rental_json(const BillingReport& report) {
  auto rental = rental_json(report.rentals.at(0));
  rental["repeated"] = report.repeated;
  return rental;
}

}  // namespace

void list_rentals(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_billing(context, request.caller, billing_call(ListRentals{}), std::move(respond),
              [](const BillingReport& report) {
                auto rentals = nlohmann::ordered_json::array();
                for (const auto& view : report.rentals) rentals.push_back(rental_json(view));
                return nlohmann::ordered_json{{"rentals", std::move(rentals)}};
              });
}

void get_rental(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ask_billing(context, request.caller, billing_call(ListRentals{arguments[0]}), std::move(respond), one_rental_json);
}

void offer_rental(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto call =
      form_in(request, rental_offer_fields, OfferRental{}, {"to", "pool", "nodes", "from", "days", "price"});
  ask_billing(context, request.caller, call, std::move(respond), one_rental_json);
}

void accept_rental(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = form_in(request, rental_acceptance_fields, AcceptRental{arguments[0]}, {});
  ask_billing(context, request.caller, call, std::move(respond), one_rental_json);
}

void end_rental(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ask_billing(context, request.caller, billing_call(EndRental{arguments[0]}), std::move(respond), one_rental_json);
}

}  // namespace hansa::gateway
