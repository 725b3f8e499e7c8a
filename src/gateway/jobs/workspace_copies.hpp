#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Makes all changed files the job's results, unless the job names its outputs. Refuses options that need a second
// folder, since files there would not come home. Does nothing to a job without a workspace copy.
Status settle_workspace_copy(JobForm& form);

}  // namespace hansa::gateway
