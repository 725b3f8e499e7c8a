// What an origin and a city must agree on: who owns a budget, which runs a voucher covers, and how much of each.
#pragma once

#include <string>
#include <string_view>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/charges.hpp"
#include "hansa/types/vouchers.hpp"

namespace hansa::billing {

inline constexpr std::string_view voucher_kind = "hansa/voucher/1:";
inline constexpr std::uint32_t basis_points_max = 10'000;
inline constexpr std::size_t voucher_models_max = 64;

// An organisation's budgets are named "ORG:NAME". No other budget has a colon in its name.
inline constexpr std::string_view main_budget = "main";  // the budget that receives top-ups
inline constexpr std::string_view other_members = "*";   // in `members`: everybody who has no other budget

std::string budget_of(const std::string& organisation, std::string_view name);
// The organisation that owns the budget; empty for a budget that the operator keeps.
std::string organisation_of(const std::string& budget);
std::string short_name_of(const std::string& budget);
bool is_main_budget(const std::string& budget);

inline std::int32_t year_of(Month month) {
  return month / 12;
}

std::string id_of(const Signed<Voucher>& voucher, const Signatures& crypto);
// Whether the voucher is signed with the key that it names, and each field is within its limits.
bool is_authentic(const Signed<Voucher>& voucher, const Signatures& crypto);
// `is_billed`: two owners will sign a bill for the run.
bool applies_to(const Voucher& voucher, const Agreement& agreement, bool is_billed);
// The voucher's percentage of a run's cost, rounded down to a millionth.
Amount part_of(const Voucher& voucher, Amount cost);
// The voucher's part of the lower of the two amounts, or of the selling price if it has `covers_margin`.
Amount part_of_sale(const Voucher& voucher, const Resale& cost);
// "30", "12.5"
std::string format_percent(const Voucher& voucher);

}  // namespace hansa::billing
