// Reads the field "service" of a submitted job, which turns the job into an array of server replicas.
#pragma once

#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

Complaint read_replicas(const json& value, std::uint32_t& into);

// `form` has been read from `job`. Turns the form into an array of replicas, and applies a service's defaults to the
// fields that `job` does not set.
Complaint make_service(const json& job, JobForm& form);

}  // namespace hansa::gateway
