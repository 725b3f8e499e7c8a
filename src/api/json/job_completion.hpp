// What follows from the fields of a job that has been read and checked.
#pragma once

#include <cstdint>

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Adds the variables of its array, and what its origin keeps of its options and its folder.
void complete_job(JobForm& form, std::int32_t array_step);

}  // namespace hansa::gateway
