// MoneyChecker: invariants 1 to 9 of docs/contributors/protocol/08-billing.md.
//
// It reads disks, messages and the true times of runs, and adds up by itself. It asks no controller.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/billing/records/records.hpp"
#include "src/simulator/engine/federation.hpp"
#include "tests/sim/invariant_checker.hpp"

namespace hansa::sim {

enum class DiskLoss : std::uint8_t { wiped, restored, rolled_back };

class MoneyChecker {
 public:
  // Both outlive it. Violations go to `verdict`.
  MoneyChecker(Federation& federation, InvariantChecker& verdict) : federation_(federation), verdict_(verdict) {}

  void limits_credit(const SiteName& host, Amount limit) { sites_[host].credit_limit = limit; }
  void lies(const SiteName& host) { sites_[host].lies = true; }
  void disk_lost(const SiteName& site, DiskLoss how);

  void durable(const SiteName& at, const StoreRecord& record);
  void leaves(const SiteName& from, const Send& send);
  void passed(const SiteName& centre, const Passage& passage);
  void started(const RunKey& key);
  void ended(const RunKey& key) { runs_[key].ended = federation_.timeline().now(); }

  // What must hold at rest and does not yet, one sentence each (money_checker_rest.cpp).
  std::vector<std::string> unrest();
  const std::map<std::string, std::uint64_t>& seen() const { return seen_; }

 private:
  // Each site has at most one budget, and a simulation stays within one month.
  struct SiteFacts {
    Amount allowance;  // with the overdraft
    std::map<std::string, Amount> entries;
    std::optional<Amount> credit_limit;
    bool lies = false;
    int losses = 0;
    bool was_wiped = false;
    bool was_rolled_back = false;
  };
  struct RunFacts {
    SiteName origin, host;
    int host_losses = 0;              // when the host accepted it
    std::optional<Agreement> agreed;  // as on the origin's disk
    std::optional<Instant> started, ended;
    std::optional<Amount> cost;  // its charge, less refunds
    bool written_off = false;
    std::optional<RunKey> passed_as;  // if its host is a centre
    bool is_cancelled_by_centre = false;
  };

  const Disk& disk_of(const SiteName& site) { return federation_.site(site).disk(); }
  bool has_lost_disk(const RunFacts& run) { return sites_[run.host].losses != run.host_losses; }
  bool is_lost(const RunFacts& run) { return has_lost_disk(run) || (run.passed_as && is_lost(runs_[*run.passed_as])); }
  bool is_lied_about(const RunFacts& run) {
    return sites_[run.host].lies || (run.passed_as && is_lied_about(runs_[*run.passed_as]));
  }
  void expect(bool holds, int invariant, const RunKey& run, std::string_view otherwise);

  void on(const SiteName& at, const PutDocument& document);
  void on(const SiteName& at, const billing::Reservation& reservation);
  void on(const SiteName& at, const RunRecord& record);
  void on(const SiteName& at, const ChargeRow& row);
  void check_budget(const SiteName& origin, const RunKey& awarded);
  void check_credit(const SiteName& host, const RunRecord& accepted);
  void check_credit_at_centre(const SiteName& centre, const Passage& passage);
  void check_moves(const SiteName& origin, const std::string& released);
  void check_sent(const SiteName& from, const Charges& message);
  void check_time(const Charge& charge, const RunFacts& run);
  void check_booked(const ChargeRow& row, const RunFacts& run);

  using Findings = std::vector<std::string>;
  void compare_copies(const SiteName& at, const billing::ListRecord& record, Findings& found);
  void count_charges(const RunKey& key, const RunFacts& run, Findings& found);
  void balance(const RunKey& key, const RunFacts& run, Findings& found);
  void find_sealed(const SiteName& at, Findings& found);

  Federation& federation_;
  InvariantChecker& verdict_;
  std::map<SiteName, SiteFacts> sites_;
  std::map<RunKey, RunFacts> runs_;
  std::map<ChargeRef, std::string> charges_;  // the bytes that each number first had, at any site
  std::map<std::string, std::uint64_t> seen_;
};

// The sum of the charges on this disk that its budget paid.
Amount booked_to_budget(const Disk& disk);
Amount unpaid_by(const SiteName& origin, const Disk& host);
// A run's charge with its corrections.
std::vector<ChargeRow> lines_of_run(const Disk& disk, const SiteName& origin, const RunKey& run);

}  // namespace hansa::sim
