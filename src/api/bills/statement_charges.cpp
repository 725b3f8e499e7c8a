#include "src/api/bills/statement_charges.hpp"

#include <utility>

#include "protocol/billing/books/late_lines.hpp"

namespace hansa::billing {
namespace {

ChargeFilter months_of(const Customer& customer, Month first, Month last) {
  return {.origin = customer.site, .first_month = first, .last_month = last, .organisation = customer.id};
}

void each_found(const ChargeReader& charges, ChargeQuery query, const TakeRow& take) {
  do {
    const auto page = charges.find(query);
    for (const auto& row : page.rows) take(row);
    query.cursor = page.next;
  } while (query.cursor != 0);
}

// Returns a query for the charges of earlier months that were booked in `month` or later. It also finds a few others.
ChargeQuery carried_into(const Customer& customer, Month month) {
  return {.filter = months_of(customer, 0, month - 1), .from = earliest_start_of(month)};
}

}  // namespace

void each_charge(const Customer& customer, const BillingReport& report, Month month, const ChargeReader& charges,
                 const TakeRow& take) {
  const auto take_own = [&](const ChargeRow& row) {
    if (row.statement_month() == month) take(row);
  };
  if (closing_of(report, month - 1)) each_found(charges, carried_into(customer, month), take_own);
  each_found(charges, {.filter = months_of(customer, month, month)}, take_own);
}

// Subtracts the late charges from the total. A booking between those two queries would skew the result, so both are
// repeated until the total stays the same.
Amount charged_before(const Customer& customer, const BillingReport& report, Month month, const std::string& currency,
                      const ChargeReader& charges) {
  const auto counted = [&](const Money& money) {
    return currencies_match(money.currency, currency) ? money.amount : Amount{};
  };
  const auto query = carried_into(customer, month);
  std::optional<Amount> before;
  for (Amount late;;) {
    Amount all;
    for (const auto& sum : charges.usage(query.filter, {})) all += counted(sum.booked);
    if (std::exchange(before, all) == all || !closing_of(report, month - 1)) return all - late;
    late = {};
    each_found(charges, query,
               [&](const ChargeRow& row) { late += row.late_month >= month ? counted(row.booked) : Amount{}; });
  }
}

}  // namespace hansa::billing
