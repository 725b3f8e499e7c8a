// Whether a job may leave its own site, as its user and the operator want it.
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Scans the job's script for modules and environments. With `are_listed`, the `hansa` command has listed them already,
// and its list is better because it also sees files and variables.
void settle_software(bool are_listed, JobForm& form);

// Adds the programs that the job calls to its calls for bids. `needs_evidence` is the setting travel_needs_evidence.
void settle_programs(bool needs_evidence, JobForm& form);

// Call after the job's folder and secrets are settled. With `on_request`, a job travels only if its user asks for it.
void settle_travel(const SiteName& site, bool on_request, JobForm& form);

}  // namespace hansa::gateway
