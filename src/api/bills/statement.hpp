// An organisation's balance, and its statement of one month. `report` is the answer to ShowBalance.
//
// A charge counts in the month in which its run was awarded. If that month is closed, it counts in the first open one.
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
  std::map<std::string, std::string> members;  // display names, by user name
  std::map<std::string, std::string> former_members{};
  std::string tax_number{};
  std::string issuer{};  // the legal name of the platform's owner
};

nlohmann::ordered_json balance_json(const Customer& customer, const BillingReport& report);

// Returns the record of the month's closing, or null while the month is open.
const StatementClosing* closing_of(const BillingReport& report, Month month);

// The statement's sums count all charges, but it lists only the first 1,000.
nlohmann::ordered_json statement_json(const Customer& customer, const BillingReport& report, Month month,
                                      const ChargeReader& charges);
// Writes the opening balance, a row for each top-up and each charge, and the closing balance.
std::string statement_csv(const Customer& customer, const BillingReport& report, Month month,
                          const ChargeReader& charges);

}  // namespace hansa::billing
