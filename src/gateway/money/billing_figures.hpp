// Balances, credit and lists of charges, for /metrics.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Responds with these figures behind the response's own.
Respond with_billing_figures(const RouteContext& context, const Caller& caller, Respond respond);

}  // namespace hansa::gateway
