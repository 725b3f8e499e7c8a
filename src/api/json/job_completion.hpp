// Fills in the derived fields of a submitted job, after its JSON has been read and checked.
#pragma once

#include <cstdint>

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Adds the SLURM_ARRAY_ variables, and copies the options and folder that the origin needs into the job's request.
void complete_job(JobForm& form, std::int32_t array_step);

}  // namespace hansa::gateway
