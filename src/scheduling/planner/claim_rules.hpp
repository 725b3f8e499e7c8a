// Switches for the safety rules of preemption; all are on in the product. The model checker (tests/model/whole) links
// its own claim_rule() to turn each off in turn, and must then find a violation.
#pragma once

#include <cstdint>

namespace hansa {

enum class ClaimRule : std::uint8_t { needless_victims_stay, holds_give_way, notices_follow_least_runs };

bool claim_rule(ClaimRule which);

}  // namespace hansa
