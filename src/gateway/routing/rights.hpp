// Rights: which kind of caller may make which request, by "x-callers" in docs/api/openapi.json.
//
// The gateway asks here before it reads a body, however the request came. Which jobs a request reaches is decided in
// hansa/types/job_rights.hpp.
#pragma once

#include <optional>

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Whether the route may be called over TCP without a token.
bool is_public(const Route& route);

// Returns the refusal, or nothing if the caller may make this request. `match` must have a route.
std::optional<HttpResponse> check_rights(const RouteContext& context, const Caller& caller, const RouteMatch& match);

}  // namespace hansa::gateway
