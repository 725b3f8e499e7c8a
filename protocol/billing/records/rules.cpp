#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

// Weak, so that the model checker can link a definition that takes a rule out.
[[gnu::weak]] bool keeps(MoneyRule) {
  return true;
}

}  // namespace hansa::billing
