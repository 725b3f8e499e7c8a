// A job's wishes about money, time and carbon, as the API reads and shows them.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/energy.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::gateway {

Reason read_prefer(const nlohmann::json& value, PlacementWishes& into);
Reason read_speeds(const nlohmann::json& value, PlacementWishes& into);
Reason read_deadline_ms(const nlohmann::json& value, PlacementWishes& into);
Reason read_deadline_in(const nlohmann::json& value, PlacementWishes& into);
Reason read_max_cost(const nlohmann::json& value, JobRequest& into);
Reason read_max_run_cost(const nlohmann::json& value, JobRequest& into);
// Sets the latest start, after which the job is cancelled: its deadline minus its time limit, if the user gave one.
Reason cancel_at_deadline(JobRequest& request, bool names_time_limit);

void add_wishes(const JobRequest& request, nlohmann::ordered_json& into);
// Adds the estimates of energy and CO2. An unknown figure is null.
void add_energy(const Energy& energy, nlohmann::ordered_json& into);

}  // namespace hansa::gateway
