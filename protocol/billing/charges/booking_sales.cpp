// Booking: what an organisation pays for a line that a host has charged.
#include <algorithm>

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/charges/booking.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {

// If the host charges less than its terms allow, the organisation pays less in the same proportion.
void Booking::sell_run(const Agreement& agreed, ChargeRow& row) const {
  const auto& charge = row.charge.value;
  const auto* reserved = reservations_.find(charge.run);
  row.sold_on = reserved ? reserved->sold_on : budgets_.selling().recall(charge.run, agreed);
  if (!row.sold_on->exists()) return;
  const auto booked = row.booked.amount;
  const auto allowed = allowed_for(charge, agreed.terms);
  const auto full = allowed_for(charge, *row.sold_on);
  row.margin = (booked < allowed ? in_proportion(full, booked, allowed) : full) - booked;
}

// Passes a host's correction on to the organisation, in proportion. The platform pays any increase beyond the selling
// terms, the budget or --max-cost.
void Booking::sell_correction(Now now, const std::vector<ChargeRow>& lines, ChargeRow& row) const {
  if (lines.empty() || !lines.front().sold_on->exists()) return;
  const auto& first = lines.front();
  const auto& agreed = first.charge.value.agreement;
  const auto sum = sum_of_lines(lines);
  const auto difference = row.booked.amount;
  const auto most = first.sold_on->most();
  const auto rise = std::min({in_proportion(most, difference, agreed.terms.most()), most - sum.sold,
                              budgets_.available(now, first.budget).value_or(amount_max),
                              budgets_.caps().available(agreed.cost_caps).value_or(amount_max)});
  row.sold_on = first.sold_on;
  row.margin =
      (difference < Amount{} ? in_proportion(sum.sold, difference, sum.bought) : std::max(rise, Amount{})) - difference;
}

void Booking::write_sold(Now now, const ChargeList& list, const Charge& charge, const Shared<Terms>& sold_on,
                         Amount paid, Effects& out) {
  auto row = as_written(list, {.value = charge});
  row.booked.amount = charge.amount;
  row.sold_on = sold_on;
  row.margin = paid - charge.amount;
  write_own(now, list, std::move(row), out);
}

// Stores selling terms that a peer sent back after a restore, and applies them to the run's reservation if it has one.
void Booking::keep(const Sale& sale, Effects& out) {
  if (!lists_.of_run(site_.self, sale.run).empty()) return;
  budgets_.selling().put(sale, out);
  const auto& all = reservations_.all();
  for (auto at = all.lower_bound(sale.run); at != all.end() && key_of_sale(at->first) == sale.run; ++at) {
    if (!at->second.host.empty() && at->second.sold_on != sale.terms) reservations_.put_as_sold(at->second, out);
  }
}

}  // namespace hansa::billing
