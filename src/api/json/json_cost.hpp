// Adds a job's actual and estimated costs to the API's answers.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

nlohmann::ordered_json cost_json(const JobView& job);
// Adds the prices to `answer`, whose list "quotes" must have one entry for each line of `quote`.
nlohmann::ordered_json with_costs(nlohmann::ordered_json answer, const Quote& quote);
// Adds the job's budget and any warnings to `answer`, the JSON reply to a submission.
std::string with_budget(std::string answer, const Submitted& submitted);

}  // namespace hansa::gateway
