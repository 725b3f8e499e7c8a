// The volumes of a job in JSON, for submissions and for the API's answers.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/volume.hpp"

namespace hansa::gateway {

nlohmann::ordered_json volume_json(const Volume& volume);
Reason read_volumes(const nlohmann::json& value, std::vector<Volume>& into);

}  // namespace hansa::gateway
