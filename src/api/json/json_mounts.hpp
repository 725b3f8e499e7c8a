#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/job.hpp"

namespace hansa::gateway {

// Lists the mounts, each with the size and the hash of its volume if the request has those.
nlohmann::ordered_json mounts_json(const JobRequest& request);
// Adds the mounts to the request, and a volume for each mount that is sent as a volume.
Reason read_mounts(const nlohmann::json& value, JobRequest& into);

}  // namespace hansa::gateway
