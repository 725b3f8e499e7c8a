// The routes about organisations' money, and about vouchers. Statements and claims are made on a worker.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

// Fails unless the operator has approved the organisation, since only then does it have a balance.
Result<std::string> approved_organisation_name(const RouteContext& context, const std::string& id);

}  // namespace hansa::gateway
