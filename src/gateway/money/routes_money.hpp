// The routes about organisations' money, and about vouchers. Statements and claims are made on a worker.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

void get_balance(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void top_up(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void set_own_budget(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void move_money(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_statement(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void set_city(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_vouchers(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void add_voucher(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void withdraw_voucher(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_claim(const RouteContext&, HttpRequest, const PathArguments&, Respond);

// Only an organisation that was approved has money.
Result<std::string> approved_organisation_name(const RouteContext& context, const std::string& id);

}  // namespace hansa::gateway
