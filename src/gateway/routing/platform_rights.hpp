// What a platform adds to the rights of a route: who a person is now, and which organisation a request may name.
#pragma once

#include <optional>

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Gives a platform user its present name and role. Nothing when the platform knows the person.
std::optional<HttpResponse> complete_person(const PlatformAccess& access, Caller& caller);

// Another organisation gets the same answer as one that does not exist.
std::optional<HttpResponse> check_organisation(const PlatformAccess& access, const Caller& caller,
                                               const RouteMatch& match);

// Whether the route only reads, deletes or stops something.
bool is_open_while_suspended(const Route& route);

}  // namespace hansa::gateway
