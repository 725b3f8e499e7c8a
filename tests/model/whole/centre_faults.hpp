// For each rule of a centre: the promise that its absence breaks in the scene `centres`.
#pragma once

#include <array>

#include "protocol/handoff/rules.hpp"

namespace hansa::model {

struct CentreFault {
  const char* name;
  const char* breaks;
  Rule rule;
};

inline constexpr std::array centre_faults{
    CentreFault{"passage_waits_for_disk", "before its passage was durable", Rule::passage_waits_for_disk},
    CentreFault{"acceptance_is_recorded_at_centre", "before it was durable", Rule::acceptance_is_recorded_at_centre},
    CentreFault{"centre_makes_up_no_confirm", "left before Delegated", Rule::centre_makes_up_no_confirm},
    CentreFault{"centre_denies_no_passage", "while the run was alive", Rule::centre_denies_no_passage},
    CentreFault{"award_carries_its_passage", "lost a run", Rule::award_carries_its_passage},
    CentreFault{"centre_awaits_its_hosts", "The end of", Rule::centre_awaits_its_hosts},
    CentreFault{"centre_asks_after_new_store", "does not come to rest", Rule::centre_asks_after_new_store},
};

}  // namespace hansa::model
