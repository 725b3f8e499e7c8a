// The rules that the model checker has taken out of the product, to see that it finds the resulting fault.
#pragma once

#include <optional>

#include "protocol/billing/records/rules.hpp"
#include "protocol/handoff/rules.hpp"
#include "src/scheduling/planner/claim_rules.hpp"

namespace hansa {

struct TakenOut {
  std::optional<Rule> of_handoff;
  std::optional<billing::MoneyRule> of_billing;
  std::optional<ClaimRule> of_planner;
};
inline TakenOut taken_out;

}  // namespace hansa
