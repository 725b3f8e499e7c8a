// What a job uses, and the site's accelerators, as the API shows them. A figure that was not measured is null.
#pragma once

#include <nlohmann/json.hpp>

#include "hansa/types/card_state.hpp"
#include "hansa/types/run_use.hpp"

namespace hansa::gateway {

nlohmann::ordered_json use_summary_json(const UseSummary& summary);
nlohmann::ordered_json use_json(const RunUse& use);
nlohmann::ordered_json card_json(const CardState& card);

}  // namespace hansa::gateway
