// What operators do with budgets and bills, as lines of the audit log.
#pragma once

#include <optional>

#include "hansa/audit.hpp"
#include "hansa/types/api.hpp"

namespace hansa {

// The caller fills in who acted. Returns nullopt for a call that needs no audit line, such as one that only reads.
std::optional<AuditNote> note_of_billing(const BillingCall& call);

}  // namespace hansa
