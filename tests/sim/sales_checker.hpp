// SalesChecker: the invariants of docs/contributors/protocol/selling.md.
//
// It works out each run's two prices from the true hours of the run and the operator's settings at its award. It reads
// disks, and uses none of billing's arithmetic. The first site is the platform; amounts are in CNY.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "protocol/billing/records/records.hpp"
#include "src/simulator/engine/federation.hpp"

namespace hansa::sim {

using SalesCounts = std::map<std::string, std::uint64_t>;

// Of one host. From `change` on, its prices have the factor.
struct Tariff {
  std::map<std::string, double> by_pool;
  WallTime change;
  double factor = 1;
};

class SalesChecker {
 public:
  SalesChecker(Federation& federation, SalesCounts& counts) : federation_(federation), counts_(counts) {}

  std::map<SiteName, Tariff> tariffs;
  WallTime month_end;  // of the platform
  Month first_month = 0;

  void durable(const SiteName& at, const StoreRecord& record);
  void started(const RunKey& key) { runs_[key].started = now(); }
  void ended(const RunKey& key) { runs_[key].ended = now(); }

  void check_budgets(bool with_set_aside);
  // At rest.
  void check_months();

 private:
  struct Run {
    Month month = 0;
    std::optional<double> listed;  // of a unit-hour
    double factor = 1;             // on the host's amount, where nothing is listed
    WallTime started, ended;
  };
  struct Books {
    double paid = 0;  // by companies and the city
    double hosts = 0, platform = 0, booked_margin = 0;
  };

  SimSite& platform() { return *federation_.sites().front(); }
  WallTime now() { return platform().clock().both().wall; }
  void awarded(const billing::Reservation& reservation);
  void check_hours(const SiteName& host, const Charge& charge);
  void add_hosted(const Disk& host, const ChargeRow& row, std::map<Month, Books>& months);
  void add_booked(const ChargeRow& row, std::map<Month, Books>& months);

  Federation& federation_;
  SalesCounts& counts_;
  SellingPrices prices_;
  std::map<RunKey, Run> runs_;
  std::map<std::string, Voucher> vouchers_;
};

}  // namespace hansa::sim
