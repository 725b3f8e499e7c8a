// A job's mounts in JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/job.hpp"

namespace hansa::gateway {

// With the size and the hash of each one's volume, as far as the request knows them.
nlohmann::ordered_json mounts_json(const JobRequest& request);
// Adds them to the request, and a volume for each that travels as one.
Reason read_mounts(const nlohmann::json& value, JobRequest& into);

}  // namespace hansa::gateway
