// What a site makes of the mounts of a new job.
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Before the job's account is settled. A run that lacks its user's rights passes on its own mounts, and no others.
Status inherit_mounts(const Caller& caller, JobForm& form);

// Afterwards: keeps the job to sites that can and may show them.
Status settle_mounts(const SiteName& site, JobForm& form);

}  // namespace hansa::gateway
