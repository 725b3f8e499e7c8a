#include "src/api/bills/period_usage.hpp"

#include <map>
#include <tuple>

namespace hansa::billing {
namespace {

UsageSum empty_sum_for(const ChargeRow& row, const UsageGroups& groups) {
  UsageSum sum;
  if (groups.month) sum.month = row.month;
  if (groups.host) sum.host = row.host;
  if (groups.origin) sum.origin = row.origin;
  if (groups.user) sum.user = row.user;
  if (groups.budget) sum.budget = row.budget;
  if (groups.pool) sum.pool = row.charge.value.agreement.terms.pool;
  sum.booked.currency = standard_currency(row.booked.currency);
  sum.is_income = !groups.own_site.empty() && row.origin != groups.own_site;
  return sum;
}

// As in the journal's sums, a correction, a day of storage or a faulty charge adds its amount, but no run and no hours.
void add_to_usage(const ChargeRow& row, UsageSum& sum) {
  const auto& charge = row.charge.value;
  sum.booked.amount += row.booked.amount;
  sum.margin += row.margin;
  if (!charge.is_of_a_run() || charge.is_for_storage() || row.fault != ChargeFault::none) return;
  const auto billed_s = seconds(charge.billed_time);
  const auto energy = charge.energy.sane();
  ++sum.runs;
  sum.billed_seconds += billed_s;
  sum.billed_unit_hours += static_cast<double>(charge.billed_units) / 1e6 * billed_s / 3600;
  sum.unit_hours += charge.usage.unit_hours;
  sum.kwh += energy.kwh;
  sum.co2_kg += energy.co2_kg;
}

}  // namespace

std::vector<UsageSum> usage_in_period(const ChargeReader& charges, ChargeQuery query, const UsageGroups& groups) {
  std::map<std::tuple<Month, SiteName, SiteName, std::string, std::string, std::string, std::string, bool>, UsageSum>
      sums;
  do {
    const auto page = charges.find(query);
    for (const auto& row : page.rows) {
      const auto of = empty_sum_for(row, groups);
      const std::tuple key{of.month, of.host, of.origin, of.user, of.budget, of.pool, of.booked.currency, of.is_income};
      add_to_usage(row, sums.try_emplace(key, of).first->second);
    }
    query.cursor = page.next;
  } while (query.cursor != 0);
  std::vector<UsageSum> all;
  all.reserve(sums.size());
  for (auto& [key, sum] : sums) all.push_back(std::move(sum));
  return all;
}

}  // namespace hansa::billing
