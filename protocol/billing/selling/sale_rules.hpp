// From what a host asks to what an organisation pays. Contract: docs/contributors/protocol/selling.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/charges.hpp"
#include "hansa/types/finance/selling.hpp"

namespace hansa::billing {

inline constexpr Amount hundred_percent{100 * one_million};

// amount × part / whole, to the nearest millionth. Zero if `whole` is.
Amount in_proportion(Amount amount, Amount part, Amount whole);
Amount discounted(const SellingPrices& prices, const std::string& organisation, Amount price);

// False where the organisation pays what hosts ask.
bool sells_to(const SellingPrices& prices, const std::string& organisation);
// The host's terms with the organisation's prices. Nothing for a model that has neither a list price nor a margin.
std::optional<Terms> selling_terms(const SellingPrices& prices, const std::string& organisation, Terms terms);

// A listed price holds in the host's cheapest hour too, where a voucher pays least and the budget most.
Resale worst_for_budget(const Terms& offered, const Terms& sold);
// Of a run's charge and its corrections.
Resale sum_of_lines(const std::vector<ChargeRow>& lines);
// The row as if the host had charged the selling price. It has no amount of the host, and no signature.
ChargeRow as_sold(ChargeRow row);

}  // namespace hansa::billing
