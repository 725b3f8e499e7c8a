#include "protocol/handoff/rules.hpp"

namespace hansa {

// Weak, so that the model checker can link a definition that takes a rule out.
[[gnu::weak]] bool rule(Rule) {
  return true;
}

}  // namespace hansa
