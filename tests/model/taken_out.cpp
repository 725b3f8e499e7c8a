// These replace the product's weak definitions, which always return true.
#include "tests/model/taken_out.hpp"

namespace hansa {

bool rule(Rule which) {
  return taken_out.of_handoff != which;
}

bool billing::keeps(MoneyRule which) {
  return taken_out.of_billing != which;
}

bool claim_rule(ClaimRule which) {
  return taken_out.of_planner != which;
}

}  // namespace hansa
