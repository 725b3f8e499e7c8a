// Who may see a budget, and who may change those of an organisation.
#pragma once

#include <string>

#include "protocol/billing/budgets/budgets.hpp"

namespace hansa::billing {

// Whether the caller is an operator, or an administrator of that organisation.
bool manages(const Caller& caller, const std::string& organisation);
bool sees_budget(const Budgets& budgets, const Caller& caller, const Budget& budget);

}  // namespace hansa::billing
