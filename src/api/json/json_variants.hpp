// A job's variants and architectures in the API.
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

Reason read_architectures(const nlohmann::json& value, std::vector<std::string>& into);
Reason read_variants(const nlohmann::json& value, JobForm& into);
// Gives each model that the job accepts a variant, and restricts the job to the architectures of its images.
Reason complete_variants(JobForm& form);

}  // namespace hansa::gateway
