// What a platform adds to the rights of a route: who a person is now, and which organisation a request may name.
#pragma once

#include <optional>

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Fills in a platform user's current user name and role. Returns an error response if the person is unknown.
std::optional<HttpResponse> complete_person(const PlatformAccess& access, Caller& caller);

// Refuses a path that names another's organisation as if that did not exist, so that nobody can probe for ids.
std::optional<HttpResponse> check_organisation(const PlatformAccess& access, const Caller& caller,
                                               const RouteMatch& match);

// Whether the route only reads, deletes or stops something.
bool is_open_while_suspended(const Route& route);

}  // namespace hansa::gateway
