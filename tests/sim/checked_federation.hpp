// CheckedFederation: a simulated federation whose invariants are checked at every event, and whose faults are counted.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "src/simulator/engine/federation.hpp"
#include "tests/sim/aliases.hpp"
#include "tests/sim/coverage_counting.hpp"
#include "tests/sim/invariant_checker.hpp"
#include "tests/sim/loan_checker.hpp"
#include "tests/sim/money_checker.hpp"
#include "tests/sim/rental_checker.hpp"

namespace hansa::sim {

class CheckedFederation final : public Federation {
 public:
  using Federation::Federation;

  void crash(SimSite& site, void (SimSite::*how)()) override;
  // It loses its disk, is restored from the backup, and is off.
  void restore(SimSite& site, const DiskImage& backup);
  // Its machine goes back to a snapshot, and is off.
  void roll_back(SimSite& site, const DiskImage& snapshot);
  // Counts what such a fault of this site, or of the connection between two, strikes now.
  void count(Fault fault, const SimSite& site) { count_site(coverage_, fault, sites(), site); }
  void count(Fault fault, const SimSite& a, const SimSite& b) { count_pair(coverage_, fault, a, b); }

  // The listener sees every message that a site sends from now on.
  void listen(std::function<void(const Send&)> listener) { listener_ = std::move(listener); }

  InvariantChecker& checker() { return checker_; }
  // From the first call on, the invariants of billing are checked too.
  MoneyChecker& check_money();
  const RentalChecker& rentals() const { return *rentals_; }
  const LoanChecker& loans() const { return loans_; }
  const Coverage& coverage() const { return coverage_; }

  // What keeps the federation from being quiet, one sentence each; empty when it is.
  std::vector<std::string> unrest() const;
  // For a quiet federation: lets time pass until every site's view of every other equals that site's own. Returns the
  // views that are still wrong after a quarter of an hour, long before the hourly digest would correct them.
  std::vector<std::string> await_true_views();

 private:
  void on_durable(const SiteName& at, const StoreRecord& record) override;
  void on_send(const SiteName& from, const Send& send) override;
  void on_run_started(const SimSite& at, const StartRun& command) override;
  void on_run_ended(const SiteName& at, const RunKey& run) override;
  void on_impairment(Impairment impairment, const SimSite& from, const SimSite& to, const Message& message) override;
  void on_invariant_failed(const SiteName& at, const InvariantFailed& failure) override {
    checker_.failed(at, failure);
  }
  bool is_stopped() const override { return checker_.violation().has_value(); }

  void check_link(const SimSite& from, const Send& send);
  void count_crash(const SimSite& site, void (SimSite::*how)(), const Coverage& struck);
  std::vector<std::string> wrong_views() const;
  void leftovers(const SimSite& site, std::vector<std::string>& found) const;
  void leftover_runs(const SimSite& site, std::vector<std::string>& found) const;
  static void leftover_passages(const SimSite& site, std::vector<std::string>& found);
  void leftover_units(const SimSite& site, std::vector<std::string>& found) const;

  std::function<void(const Send&)> listener_;
  Aliases aliases_;
  InvariantChecker checker_;
  LoanChecker loans_{checker_};
  std::unique_ptr<MoneyChecker> money_;
  std::unique_ptr<RentalChecker> rentals_ = std::make_unique<RentalChecker>(*this, checker_);
  Coverage coverage_;
  std::map<SiteName, StoreId> rolled_back_;  // and the store that each had until then
};

}  // namespace hansa::sim
