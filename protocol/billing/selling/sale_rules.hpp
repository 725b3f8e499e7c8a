// Turns a host's price into what an organisation pays. Contract: docs/contributors/protocol/selling.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/charges.hpp"
#include "hansa/types/finance/selling.hpp"

namespace hansa::billing {

inline constexpr Amount hundred_percent{100 * one_million};

// amount × part / whole, to the nearest millionth. Zero if `whole` is not positive.
Amount in_proportion(Amount amount, Amount part, Amount whole);
Amount discounted(const SellingPrices& prices, const std::string& organisation, Amount price);

// Whether the platform's prices apply to the organisation. If not, it pays what hosts ask.
bool sells_to(const SellingPrices& prices, const std::string& organisation);
// The host's terms with the organisation's prices. Nothing for a model that has neither a list price nor a margin.
std::optional<Terms> selling_terms(const SellingPrices& prices, const std::string& organisation, Terms terms);
// The terms with each of their prices at this percentage.
Terms at_percent(Terms terms, Amount percent);

// The amounts at which a run costs its budget most. A voucher pays a share of the host's price, so under a fixed
// selling price this assumes the host's cheapest hour.
Resale worst_for_budget(const Terms& offered, const Terms& sold);
Resale sum_of_lines(const std::vector<ChargeRow>& lines);
// The row as if the host had charged the selling price. The host's amounts and the signature are removed.
ChargeRow as_sold(ChargeRow row);

}  // namespace hansa::billing
