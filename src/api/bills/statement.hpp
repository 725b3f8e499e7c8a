// An organisation's balance, and its statement of one month. `report` is the answer to ShowBalance.
//
// A charge counts in the month of its award, or in the first open one if that was closed when it was booked.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/ports/charge_reader.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

struct Customer {
  SiteName site;
  std::string id;
  std::string name;
  std::map<std::string, std::string> members;  // their names, by user
  std::map<std::string, std::string> former_members{};
  std::string tax_number{};
  std::string issuer{};  // the legal name of the platform's owner
};

nlohmann::ordered_json balance_json(const Customer& customer, const BillingReport& report);

// Null while the month is open.
const StatementClosing* closing_of(const BillingReport& report, Month month);

// Its sums count all charges, and it lists the first 1,000.
nlohmann::ordered_json statement_json(const Customer& customer, const BillingReport& report, Month month,
                                      const ChargeReader& charges);
// A row for each top-up and each charge, between the two balances.
std::string statement_csv(const Customer& customer, const BillingReport& report, Month month,
                          const ChargeReader& charges);

}  // namespace hansa::billing
