// Rights: one table of which kind of caller may make which request. A request that it lacks is refused to all.
//
// The gateway asks here before it reads a body, however the request came. Which jobs a request reaches is decided in
// hansa/types/job_rights.hpp. docs/operators/rights.md shows the same table, and a test compares the two.
#pragma once

#include <optional>

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Needs no token over TCP.
bool is_public(const Route& route);

// Nothing when the caller may make this request. `match` has a route.
std::optional<HttpResponse> check_rights(const RouteContext& context, const Caller& caller, const RouteMatch& match);

}  // namespace hansa::gateway
