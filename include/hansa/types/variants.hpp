// A job may have a variant (image, script, variables) for each accelerator model. The host picks the variant for the
// pool that it offered. The run then stays in pools of that model, so only one image is fetched.
#pragma once

#include "hansa/types/job.hpp"

namespace hansa {

// The request with only the variant and the volumes for this pool. Returns the same object if there is no choice.
Shared<JobRequest> as_run_in(const Shared<JobRequest>& request, const Pool& pool);

// Gives the payload the script and the variables of the variant that as_run_in() left in `request`.
void apply_variant(const JobRequest& request, JobPayload& payload);

}  // namespace hansa
