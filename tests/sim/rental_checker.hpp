// RentalChecker: the invariants of docs/contributors/protocol/10-rentals.md. It reads disks and starts, and asks no
// controller.
#pragma once

#include "protocol/billing/records/rental_records.hpp"
#include "src/simulator/engine/federation.hpp"
#include "tests/sim/invariant_checker.hpp"

namespace hansa::sim {

class RentalChecker {
 public:
  // Both outlive it. Violations go to `verdict`.
  RentalChecker(Federation& federation, InvariantChecker& verdict) : federation_(federation), verdict_(verdict) {}

  // Such a site does not know that it must ask its peers.
  void wiped(const SiteName& site) { wiped_.insert(site); }
  void durable(const SiteName& at, const StoreRecord& record);
  void started(const SiteName& at, const StartRun& command);

  // What must hold at rest and does not yet, one sentence each.
  std::vector<std::string> unrest();
  const std::map<std::string, std::uint64_t>& seen() const { return seen_; }

 private:
  // What a host knew when it took a run in.
  struct Arrival {
    Instant at;
    WallTime wall;
    std::vector<billing::Rental> rentals;
  };

  std::vector<billing::Rental> rentals_at(const SiteName& site);
  bool knows_end_before(const SiteName& site, const JobId& day);
  bool has_other_charge(const SiteName& site, const ChargeRow& day);
  void on(const SiteName& at, const RentalContract& contract);
  void check_alone(const RentalContract& confirmed);
  void count_days(const SiteName& at, const RentalContract& contract, std::vector<std::string>& found);

  Federation& federation_;
  InvariantChecker& verdict_;
  std::map<std::string, RentalContract> contracts_;  // by the offer's bytes, with the acts of all disks ever
  std::map<RunKey, Arrival> arrivals_;
  std::map<RunKey, bool> end_was_known_;  // to host or renter, when a day beyond it was charged
  std::set<ChargeRef> days_written_;
  std::set<SiteName> wiped_;
  std::map<std::string, std::uint64_t> seen_;
};

}  // namespace hansa::sim
