// A job's wishes about money, time and carbon, as the API reads and shows them.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/energy.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::gateway {

// Each returns what is wrong with the value, or an empty reason.
Reason read_prefer(const nlohmann::json& value, PlacementWishes& into);
Reason read_speeds(const nlohmann::json& value, PlacementWishes& into);
Reason read_deadline_ms(const nlohmann::json& value, PlacementWishes& into);
Reason read_deadline_in(const nlohmann::json& value, PlacementWishes& into);
Reason read_max_cost(const nlohmann::json& value, JobRequest& into);
Reason read_max_run_cost(const nlohmann::json& value, JobRequest& into);
// Slurm's meaning. A time limit that the job does not name is no reason to remove it earlier.
Reason cancel_at_deadline(JobRequest& request, bool names_time_limit);

// Those that the job has.
void add_wishes(const JobRequest& request, nlohmann::ordered_json& into);
// Null for what is not known.
void add_energy(const Energy& energy, nlohmann::ordered_json& into);

}  // namespace hansa::gateway
