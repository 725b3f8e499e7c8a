// Rentals as people and their jobs meet them.
#pragma once

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Those who may see its budget, and the site's operators.
bool sees_rental(const Billing& books, const Caller& caller, const Rental& rental);
RentalView view_of(Now now, const Billing& books, const Rental& rental);

// The rental of this site that a new job's --reservation names; null for any other name.
const Rental* rental_named_by(const Billing& books, const JobRequest& request);
// Why its nodes could not run the job from now on. `pool` is null when it is not known.
std::optional<Reason> why_not_on(const Rental& rental, const Pool* pool, const JobRequest& request, WallTime now);
// Writes it into a new job.
void note_named_rental(const Billing& books, Shared<JobRequest>& request);
// Once the job has its budget, its time limit and its sites.
Status check_named_rental(Now now, const Billing& books, const JobRequest& request);
// At the renter, by the host's record.
const Pool* pool_of(const Context& site, const Rental& rental);

}  // namespace hansa::billing
