#include "protocol/billing/selling/sale_rules.hpp"

#include <algorithm>

#include "hansa/types/resources.hpp"

namespace hansa::billing {
namespace {

// The longest matching name wins: "nvidia-a100" before "a100". A pool's name never matches: a host chooses that freely.
std::optional<Amount> list_price_of(const SellingPrices& prices, const std::string& model) {
  Pool pool;
  pool.model = model;
  std::optional<Amount> found;
  std::size_t longest = 0;
  for (const auto& [word, price] : prices.list) {
    if (word.size() <= longest || !names_model(word, pool)) continue;
    longest = word.size();
    found = price;
  }
  return found;
}

Amount less_percent(Amount price, Amount percent) {
  return in_proportion(price, hundred_percent - percent, hundred_percent);
}

}  // namespace

Amount in_proportion(Amount amount, Amount part, Amount whole) {
  __extension__ using Wide = __int128;
  if (whole <= Amount{}) return {};
  const auto product = Wide{amount.millionths} * part.millionths;
  const auto nearest = (product + (product < 0 ? -whole.millionths : whole.millionths) / 2) / whole.millionths;
  return {static_cast<std::int64_t>(std::clamp<Wide>(nearest, -amount_max.millionths, amount_max.millionths))};
}

Amount discounted(const SellingPrices& prices, const std::string& organisation, Amount price) {
  const auto discount = prices.discounts.find(organisation);
  return discount == prices.discounts.end() ? price : less_percent(price, discount->second);
}

bool sells_to(const SellingPrices& prices, const std::string& organisation) {
  return prices.margin || !prices.list.empty() || prices.discounts.contains(organisation);
}

std::optional<Terms> selling_terms(const SellingPrices& prices, const std::string& organisation, Terms terms) {
  if (const auto listed = list_price_of(prices, terms.model)) {
    const auto price = terms.loan.exists() ? less_percent(*listed, prices.reclaimable_discount) : *listed;
    terms.price.amount = discounted(prices, organisation, price);
    terms.hours = {};
    return terms;
  }
  if (!prices.margin && !prices.list.empty()) return std::nullopt;
  return at_percent(std::move(terms),
                    discounted(prices, organisation, hundred_percent + prices.margin.value_or(Amount{})));
}

Terms at_percent(Terms terms, Amount percent) {
  for (auto* price : {&terms.price.amount, &terms.hours.dearest})
    *price = in_proportion(*price, percent, hundred_percent);
  for (auto& step : terms.hours.steps) step.price = in_proportion(step.price, percent, hundred_percent);
  return terms;
}

Resale worst_for_budget(const Terms& offered, const Terms& sold) {
  auto price = offered.dearest_price();
  for (const auto& step : offered.hours.steps) {
    if (sold.hours.steps.empty()) price = std::min(price, step.price);
  }
  return {cost_of(price, offered.units, offered.time_limit), sold.most()};
}

Resale sum_of_lines(const std::vector<ChargeRow>& lines) {
  Resale sum;
  for (const auto& line : lines) {
    sum.bought += line.booked.amount;
    sum.sold += line.paid();
  }
  return sum;
}

// Another site's reason for a correction is removed too, because it may name that site's prices.
ChargeRow as_sold(ChargeRow row) {
  if (!row.sold_on->exists()) return row;
  auto& charge = row.charge.value;
  charge.amount = row.booked.amount = row.paid();
  charge.agreement.terms = *row.sold_on;
  if (row.host != row.origin) charge.text.clear();
  row.charge.bytes.clear();
  row.charge.signature = {};
  row.margin = row.list_sum = row.list_booked = {};
  row.sold_on = {};
  return row;
}

}  // namespace hansa::billing
