// What a job costs, and what it could cost, as parts of the API's answers.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

// Null where no money is involved.
nlohmann::ordered_json cost_json(const JobView& job);
// `answer` has a line for each of the quote's.
nlohmann::ordered_json with_costs(nlohmann::ordered_json answer, const Quote& quote);
// `answer` is that to a submission.
std::string with_budget(std::string answer, const Submitted& submitted);

}  // namespace hansa::gateway
