#include "src/api/bills/sold_charges.hpp"

#include <utility>

#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {

static std::vector<ChargeRow> all_as_sold(std::vector<ChargeRow> rows) {
  for (auto& row : rows) row = as_sold(std::move(row));
  return rows;
}

std::vector<ChargeRow> SoldCharges::range(const ChargeRef& first, std::size_t count) const {
  return all_as_sold(booked_.range(first, count));
}

std::vector<ChargeRow> SoldCharges::of_job(const JobName& job) const {
  return all_as_sold(booked_.of_job(job));
}

ChargePage SoldCharges::find(const ChargeQuery& query) const {
  auto page = booked_.find(query);
  return {all_as_sold(std::move(page.rows)), page.next};
}

std::vector<UsageSum> SoldCharges::usage(const ChargeFilter& filter, const UsageGroups& groups) const {
  auto sums = booked_.usage(filter, groups);
  for (auto& sum : sums) sum.booked.amount += std::exchange(sum.margin, {});
  return sums;
}

}  // namespace hansa::billing
