// The charges of a statement. Of earlier months it reads the sums and the late lines.
#pragma once

#include <functional>

#include "src/api/bills/statement.hpp"

namespace hansa::billing {

using TakeRow = std::function<void(const ChargeRow&)>;

void each_charge(const Customer& customer, const BillingReport& report, Month month, const ChargeReader& charges,
                 const TakeRow& take);
// In the statements before `month`, with what vouchers paid.
Amount charged_before(const Customer& customer, const BillingReport& report, Month month, const std::string& currency,
                      const ChargeReader& charges);

}  // namespace hansa::billing
