// How rentals are shown to users, and how new jobs name them.
#pragma once

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// A rental is visible to the site's operators, and to those who may see its budget.
bool sees_rental(const Billing& books, const Caller& caller, const Rental& rental);
RentalView view_of(Now now, const Billing& books, const Rental& rental);

// The rental of this site that a new job's --reservation names; null for any other name.
const Rental* rental_named_by(const Billing& books, const JobRequest& request);
// Why the rental's nodes could not run the job from now on. `pool` is null when it is not known.
std::optional<Reason> why_not_on(const Rental& rental, const Pool* pool, const JobRequest& request, WallTime now);
// Writes the rental that --reservation names into a new job.
void note_named_rental(const Billing& books, Shared<JobRequest>& request);
// Checks that the job may use the rental that it names. Call it once the job has its budget, time limit and sites.
Status check_named_rental(Now now, const Billing& books, const JobRequest& request);
// For the renter: the rented pool as the host's site record describes it; null if unknown.
const Pool* pool_of(const Context& site, const Rental& rental);

}  // namespace hansa::billing
