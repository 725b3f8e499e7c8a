// Makes part of a job what its own site gives it without being asked: time zone, locales, system files and MPI ranks.
#pragma once

#include "hansa/types/provisions.hpp"
#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Call after the job's account and folder are settled. `needs_evidence` is the setting travel_needs_evidence.
void settle_provisions(const SiteName& site, const Provider& home, bool needs_evidence, JobForm& form);

}  // namespace hansa::gateway
