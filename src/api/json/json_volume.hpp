// Volumes as a submission names them, and as a job shows them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/volume.hpp"

namespace hansa::gateway {

nlohmann::ordered_json volume_json(const Volume& volume);
Reason read_volumes(const nlohmann::json& value, std::vector<Volume>& into);

}  // namespace hansa::gateway
