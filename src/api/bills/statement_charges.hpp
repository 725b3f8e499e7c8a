// The charges of a statement. A "late" charge belongs to a month that was closed, and appears in a later statement.
#pragma once

#include <functional>

#include "src/api/bills/statement.hpp"

namespace hansa::billing {

using TakeRow = std::function<void(const ChargeRow&)>;

void each_charge(const Customer& customer, const BillingReport& report, Month month, const ChargeReader& charges,
                 const TakeRow& take);
// The sum of the charges in all statements before `month`, including the part that vouchers paid.
Amount charged_before(const Customer& customer, const BillingReport& report, Month month, const std::string& currency,
                      const ChargeReader& charges);

}  // namespace hansa::billing
