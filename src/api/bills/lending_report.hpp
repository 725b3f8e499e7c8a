// Whether lending pays: who used this site's pools in each month, what guests paid, and what their power cost.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/ports/charge_reader.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

struct LendingFacts {
  ChargeFilter filter;         // selects this site as the host, and the months to report
  std::vector<UsageSum> sums;  // by month, origin, budget and pool
  BillingReport report;        // the answer to ShowLending
  double power_price = 0;
  WallTime now;
};

// Guests are other sites, and the organisations of this site's platform.
nlohmann::ordered_json lending_json(const LendingFacts& facts);
std::string lending_csv(const LendingFacts& facts);

}  // namespace hansa::billing
