// Builds and reads the text of a Decline. If a policy declined, the text names the rule and says why.
#pragma once

#include <string_view>

#include "hansa/types/stated_reason.hpp"
#include "protocol/wire/messages.hpp"

namespace hansa {

// ReasonCode::policy with `rule` and `why`, as "night: it accepts jobs only 20:00-06:00, and it is 12:00 on mon".
StatedReason policy_text(std::string_view rule, const Reason& why);

// Combines the DeclineReason and its text into one reason.
Reason reason_of(const Decline& decline);

}  // namespace hansa
