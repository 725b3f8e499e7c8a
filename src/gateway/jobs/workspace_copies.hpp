// The rules for a new job that runs in the copy of a workspace.
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Makes all changed files the job's results, unless it names some. Refuses what needs a folder beside the copy, since
// files there would not come home. Other jobs stay as they are.
Status settle_workspace_copy(JobForm& form);

}  // namespace hansa::gateway
