// What a run is billed for: which units, and which time.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/charges.hpp"
#include "hansa/types/records.hpp"

namespace hansa::billing {

// A run is billed for the largest share that it takes of each node: of the accelerators, the cores or the memory.
MicroUnits billed_units(const Pool& pool, const Shape& shape);
double price_per_hour(const Pool& pool, const Shape& shape, double price_per_unit_hour);

// `shape` is the job's smallest shape in the pool. The terms cover the most nodes that the job may take.
Terms terms_in(const Pool& pool, const Shape& shape, const ResourceRequest& request, const Money& price);
// Whether a peer's terms are for this request, and ask no more than the price by which its bid is compared.
bool are_sound(const Terms& terms, const ResourceRequest& request, double bid_per_hour);
// The longest time limit that `available` pays for: whole minutes, or seconds below one minute.
Duration time_covered(const Terms& terms, Amount available);

const Pool* pool_named(const std::vector<Pool>& pools, const std::string& name);
// Whether a run must stay in the pool of its terms: it is paid for at that pool's price, or it chose that pool.
bool stays_in_pool(const JobRequest& request, const std::string& currency);
// The pools that a run may use: that of its terms if stays_in_pool(), else `allowed`.
std::vector<std::string> pools_for(const JobRequest& request, const Agreement& agreement,
                                   const std::vector<Pool>& pools, std::vector<std::string> allowed);

// Whether a peer's bid is firm, or offers a loan that the job accepts.
bool is_wished(const Loan& loan, const JobRequest& request);
// Whether a run was preempted as its loan allows.
bool keeps_loan(const Loan& loan, const Outcome& outcome);

ChargeCause cause_of(const Outcome& outcome);
// Copies the outcome's facts into `charge` and computes its billed time and amount; set its agreement, cause and units
// first. Pass an unknown time for `stopped` or `checkpoint` if the run was not stopped or saved no checkpoint.
void measure(Charge& charge, const Outcome& outcome, WallTime stopped, WallTime checkpoint);
// The most that the terms allow for the units and the time of this charge.
Amount allowed_for(const Charge& charge, const Terms& terms);

}  // namespace hansa::billing
