// What a Decline says beside its word: the rule and its ruling for a policy, else further detail.
#pragma once

#include <string_view>

#include "hansa/types/stated_reason.hpp"
#include "protocol/wire/messages.hpp"

namespace hansa {

// ReasonCode::policy with `rule` and `why`, as "night: it accepts jobs only 20:00-06:00, and it is 12:00 on mon".
StatedReason policy_text(std::string_view rule, const Reason& why);

// The word and what is said beside it, as one reason.
Reason reason_of(const Decline& decline);

}  // namespace hansa
