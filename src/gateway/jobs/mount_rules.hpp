#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Call before settling the account. A job submitted by a run without its user's account gets only that run's mounts.
Status inherit_mounts(const Caller& caller, JobForm& form);

// Call this after the account is settled. It restricts the job to sites that can and may provide its mounts.
Status settle_mounts(const SiteName& site, JobForm& form);

}  // namespace hansa::gateway
