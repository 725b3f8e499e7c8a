// The operator's settings for billing.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/finance/payment.hpp"

namespace hansa {

// The label of sites that answer AskCharges. A restored origin waits only for these.
inline constexpr std::string_view charges_label = "hansa:charges";
inline constexpr std::string_view rentals_label = "hansa:rentals";

struct BillingOptions {
  std::string currency;                 // empty: not named
  std::int32_t utc_offset_minutes = 0;  // decides where a month ends
  std::string legal_name;               // of the site's owner, for bills
  bool budget_required = false;         // a job without a budget is refused
  bool prices_required = false;         // where some pools have a price, the others take no guests
  std::uint32_t warn_percent = 10;      // members are warned when less than this part of a budget is left
  // Grams of CO2 for a kWh: one value, or one for each hour of the local day. Empty: unknown.
  std::vector<double> carbon_by_hour = {};
  PaymentTerms payment{};
};

}  // namespace hansa
