// Balances, credit and lists of charges, for /metrics.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Wraps `respond`, so that the billing metrics are appended to the body of the response.
Respond with_billing_figures(const RouteContext& context, const Caller& caller, Respond respond);

}  // namespace hansa::gateway
