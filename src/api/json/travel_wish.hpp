// Whether a job may leave its own site, as its user and the operator want it.
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Reads the job's texts for modules and environments, unless its submitter has listed the modules: the command also
// knows files and variables.
void settle_software(bool are_listed, JobForm& form);

// Makes the job's programs part of its calls for bids. `needs_evidence` is the site's travel_needs_evidence.
void settle_programs(bool needs_evidence, JobForm& form);

// Completes the form's needs once its folder and its secrets are settled. `on_request`: only jobs leave whose users
// ask.
void settle_travel(const SiteName& site, bool on_request, JobForm& form);

}  // namespace hansa::gateway
