// The routes about organisations' money, and about vouchers. Statements and claims are made on a worker.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Only an organisation that was approved has money.
Result<std::string> approved_organisation_name(const RouteContext& context, const std::string& id);

}  // namespace hansa::gateway
