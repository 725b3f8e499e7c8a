#include "tests/sim/renters.hpp"

#include "protocol/billing/billing.hpp"

namespace hansa::sim {
namespace {

// A day of four cores costs about 0.01.
constexpr Amount core_hour{100};

void operate(SimSite& site, const ApiCall& call) {
  site.call({.user = "root", .is_operator = true}, call, [](const ApiReply&) {});
}

std::vector<billing::Rental> open_rentals(SimSite& site) {
  auto rentals = billing::rental_table.load(site.disk().documents());
  std::erase_if(rentals, [&](const billing::Rental& each) { return !each.holds_nodes(site.clock().both().wall); });
  return rentals;
}

void accept_offers(SimSite& site) {
  const auto* budget = billing::budget_table.load(site.disk().documents()).empty() ? "" : "lab";
  for (const auto& rental : open_rentals(site)) {
    if (rental.contract.acts.empty()) operate(site, billing_call(AcceptRental{rental.name(), budget}));
  }
}

}  // namespace

void Renters::skip_a_day() {
  ++days_;
  federation_.log().line("a day passes");
  for (const auto& site : federation_.sites()) site->clock().skip(std::chrono::days(1));
}

void Renters::act_until(Instant until) {
  federation_.timeline().after(std::chrono::milliseconds(rng_.below(2'000)), [this, until] {
    if (federation_.timeline().now() >= until) return;
    if (rng_.below(50) == 0 && days_ < 3) skip_a_day();
    act(*federation_.sites()[rng_.below(federation_.sites().size())]);
    act_until(until);
  });
}

void Renters::act(SimSite& site) {
  const auto choice = rng_.below(10);
  if (choice > 3) return accept_offers(site);
  for (const auto& rental : open_rentals(site)) {
    if (choice == 0 && rng_.below(2) == 0) operate(site, billing_call(EndRental{rental.name()}));
  }
  operate(site, billing_call(OfferRental{.renter = federation_.sites()[rng_.below(federation_.sites().size())]->name(),
                                         .pool = site.pools()[rng_.below(site.pools().size())].name,
                                         .nodes = 1 + rng_.below(2),
                                         .from = rng_.below(3) == 0 ? "tomorrow" : "today",
                                         .days = 1 + rng_.below(3),
                                         .price = core_hour,
                                         .valid_s = 10 + rng_.below(100)}));
}

void Renters::play(SimSite& host, SimSite& renter) {
  const auto at = [this](int second, Timeline::Event what) {
    federation_.timeline().after(std::chrono::seconds(second), std::move(what));
  };
  const auto offer = [&] { operate(host, billing_call(OfferRental{renter.name(), "cpu", 1, "today", 2, core_hour})); };
  const JobRequest own{.name = "own", .user = "root", .wishes = {.sites = {host.name()}}};
  offer();
  for (const int second : {1, 4, 10}) at(second, [&] { accept_offers(renter); });
  for (const int second : {3, 9}) at(second, offer);
  at(2, [&host, own] { operate(host, SubmitJobs{{{.request = own}}}); });
  for (const int second : {12, 16}) at(second, [this] { skip_a_day(); });
}

void Renters::wind_up() {
  const auto& sites = federation_.sites();
  if (std::ranges::any_of(sites, [](const auto& site) { return !open_rentals(*site).empty(); })) skip_a_day();
}

}  // namespace hansa::sim
