#include "src/scheduling/planner/claim_rules.hpp"

namespace hansa {

// Weak, so that the model checker can link a definition that takes a rule out.
[[gnu::weak]] bool claim_rule(ClaimRule) {
  return true;
}

}  // namespace hansa
