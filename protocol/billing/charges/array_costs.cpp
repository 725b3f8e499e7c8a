#include "protocol/billing/charges/array_costs.hpp"

#include <algorithm>

#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {

void add_charge(const ChargeRow& row, const JobId& job, WallTime submitted, JobCost& cost) {
  if (row.sold_on->exists()) return add_charge(as_sold(row), job, submitted, cost);
  const auto& charge = row.charge.value;
  // The origins behind a centre share its name and use the same numbers. Only their aliases tell their jobs apart.
  if (charge.run.job.store != job.store && (is_alias(job.store) || charge.started < submitted)) return;
  cost.charged += row.booked.amount;
  cost.voucher_part += row.subsidy.amount;
  if (!charge.is_of_a_run()) return;
  ++cost.runs_charged;
  cost.terms.price.currency = row.booked.currency;
  if (row.fault != ChargeFault::none) return;
  cost.terms = charge.agreement.terms;
  cost.mean_price = charge.unit_price();
  cost.billed_units = std::min(charge.billed_units, cost.terms.units);
  cost.billed_time += std::max(Duration{0}, std::min(charge.billed_time, cost.terms.time_limit));
}

void ArrayCosts::restore() {
  lists_.take_of_own_tasks();  // discard these rows: the loop below reads them again
  if (!lists_.has_money()) return;
  for (const auto& [id, job] : origin_.jobs()) {
    if (id.task == JobId::no_task) continue;
    for (const auto& row : lists_.of_job(site_.self, id)) add(row);
  }
}

void ArrayCosts::add_new_charges() {
  for (const auto& row : lists_.take_of_own_tasks()) add(*row);
  if (sums_.size() > 2 * kept_) drop_forgotten();
}

void ArrayCosts::add(const ChargeRow& row) {
  const JobId id{.store = site_.store, .number = row.charge.value.run.job.number};
  if (const auto* array = origin_.find(id)) add_charge(row, id, array->record.submitted, sums_[id]);
}

void ArrayCosts::drop_forgotten() {
  std::erase_if(sums_, [this](const auto& sum) { return origin_.find(sum.first) == nullptr; });
  kept_ = sums_.size();
}

JobCost ArrayCosts::of(const JobId& array) const {
  const auto found = sums_.find(array);
  return found == sums_.end() ? JobCost{} : found->second;
}

}  // namespace hansa::billing
