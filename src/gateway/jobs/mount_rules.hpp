#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Call this before the job's account is settled. A job submitted by a confined run gets only that run's own mounts.
Status inherit_mounts(const Caller& caller, JobForm& form);

// Call this after the account is settled. It restricts the job to sites that can and may provide its mounts.
Status settle_mounts(const SiteName& site, JobForm& form);

}  // namespace hansa::gateway
