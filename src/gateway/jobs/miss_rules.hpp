// Decides whether this site checks which files a job misses at another site (hansa/types/misses.hpp).
#pragma once

#include "src/api/json/json_job.hpp"

namespace hansa::gateway {

// Call after the job's account and folder are settled. `checks_misses` is the setting travel_checks_misses.
void settle_misses(bool checks_misses, JobForm& form);

}  // namespace hansa::gateway
