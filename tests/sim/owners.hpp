// Owners: what the operators of a simulated federation do about money, drawn from a seed.
//
// They make budgets, top them up and write amounts off. They close, sign, correct and pay bills, and object to charges.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "hansa/types/billing_api.hpp"
#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

// Of one site, in CNY.
struct Finances {
  std::optional<double> budget;  // a month
  double overdraft = 0;
  std::optional<double> credit_limit;  // of each origin
  bool lies = false;                   // it bids half the price that it charges
};

class Owners {
 public:
  Owners(CheckedFederation& federation, Rng rng) : federation_(federation), rng_(rng) {}

  // So little that jobs wait for it.
  Finances draw_finances();
  // Before the site is added. From then on the federation checks money.
  void equip(SimSiteOptions& site, const Finances& finances);
  // For FederationOptions::tamper.
  void tamper(const SiteName& from, const SiteName& to, Message& message) const;

  void make_budgets();
  void act_until(Instant until);
  // Tops up and pays while jobs wait; asked now and then until all rests.
  void wind_up();

 private:
  void act(SimSite& site);
  void act_on_bill(SimSite& site);
  void top_up(SimSite& site, double amount);
  void pay_all(SimSite& host);
  std::string next_reference() { return "R" + std::to_string(++references_); }

  CheckedFederation& federation_;
  Rng rng_;
  std::map<SiteName, Finances> finances_;
  std::set<SiteName> liars_;
  std::uint64_t references_ = 0;
};

}  // namespace hansa::sim
