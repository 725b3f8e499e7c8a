// What a run is billed for: which units, and which time.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/charges.hpp"
#include "hansa/types/records.hpp"

namespace hansa::billing {

// The largest share of each node that the shape takes: of its accelerators, its cores or its memory.
MicroUnits billed_units(const Pool& pool, const Shape& shape);
double price_per_hour(const Pool& pool, const Shape& shape, double price_per_unit_hour);

// `shape` is the smallest. The terms cover all nodes that the job may take.
Terms terms_in(const Pool& pool, const Shape& shape, const ResourceRequest& request, const Money& price);
// Whether a peer's terms are for this request, and ask no more than the price by which its bid is compared.
bool are_sound(const Terms& terms, const ResourceRequest& request, double bid_per_hour);
// The longest time limit that `available` pays for: whole minutes, or seconds below one minute.
Duration time_covered(const Terms& terms, Amount available);

// Null when there is none.
const Pool* pool_named(const std::vector<Pool>& pools, const std::string& name);
// A price is for one pool, so a run that is paid in a currency or from a budget stays there. So does one that chose it.
bool stays_in_pool(const JobRequest& request, const std::string& currency);
// `allowed` for a run that does not.
std::vector<std::string> pools_for(const JobRequest& request, const Agreement& agreement,
                                   const std::vector<Pool>& pools, std::vector<std::string> allowed);

// Whether a peer's bid is firm, or a loan that the job takes.
bool is_wished(const Loan& loan, const JobRequest& request);
// Whether a run was preempted as its loan allows.
bool keeps_loan(const Loan& loan, const Outcome& outcome);

ChargeCause cause_of(const Outcome& outcome);
// Fills in what the outcome says, the billed time and the amount, from the charge's agreement, cause and units.
// `stopped` and `checkpoint` are unknown where there was none.
void measure(Charge& charge, const Outcome& outcome, WallTime stopped, WallTime checkpoint);
// The most that the terms allow for the units and the time that a charge names.
Amount allowed_for(const Charge& charge, const Terms& terms);

}  // namespace hansa::billing
