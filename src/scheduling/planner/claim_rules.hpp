// The rules that the promises of reclaiming rest on. The explorer takes each out in turn, and must then find a
// violation (tests/model/whole). It does so by linking its own definition of the function below.
#pragma once

#include <cstdint>

namespace hansa {

enum class ClaimRule : std::uint8_t { needless_victims_stay, holds_give_way, notices_follow_least_runs };

bool claim_rule(ClaimRule which);

}  // namespace hansa
