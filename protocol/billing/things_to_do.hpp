// What an operator has to do about money, as warnings of the site's status.
#pragma once

#include "protocol/billing/billing.hpp"
#include "protocol/billing/stranded_money.hpp"
#include "protocol/market/order_book.hpp"

namespace hansa::billing {

// Overdue and unsigned bills, stranded money, credit limits that hold jobs, and announced transfers: for callers who
// may list them.
void add_things_to_do(Now now, const Billing& books, const OrderBook& orders, const SeparationFrom& separation_from,
                      const Caller& caller, std::vector<SiteProblem>& problems);

}  // namespace hansa::billing
