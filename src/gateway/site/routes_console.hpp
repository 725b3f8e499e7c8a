// The routes of the front page and the operator's console.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

void get_front(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_audit(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_prices(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void change_price(const RouteContext&, HttpRequest, const PathArguments&, Respond);  // PUT and DELETE

}  // namespace hansa::gateway
