// What users are told about the money of a job: which budget pays, what it would cost, and what it has cost.
#pragma once

#include <string>
#include <vector>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Writes the budget and the family into a new job, whose user and parent are set. Returns warnings for its user.
Result<std::vector<Reason>> choose_budget(Now now, const Billing& books, const Caller& caller,
                                          Shared<JobRequest>& request);

// Unknown unless it runs.
WallTime start_of_task(Now now, const Billing& books, const Origin::Job& task);

// Completes the terms of each line, and says what the request's budget covers.
void add_costs(Now now, const Billing& books, const JobRequest& request, Quote& quote);
// To each job in the answer.
void add_costs(Now now, const Billing& books, ApiAnswer& answer);

}  // namespace hansa::billing
