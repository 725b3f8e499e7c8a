// What a day of a service costs, and how long its budget lasts.
#pragma once

#include "hansa/types/billing_api.hpp"
#include "src/platform/services/service.hpp"

namespace hansa::serving {

inline constexpr double days_of_warning = 3;

// An estimate before the start, with the replicas spread over timely_offers(). Nothing if no offer has a price.
std::optional<Money> cost_of_day(const Quote& quote, std::uint32_t replicas);
// The cost of a running service, at the mean price of its replicas. Nothing while no replica has a price.
std::optional<Money> cost_of_day(const Service& service);

// Sets `days_left` of each service. Those that share a budget use it up together.
void note_days_left(const std::vector<BudgetView>& budgets, ServiceMap& services);

}  // namespace hansa::serving
