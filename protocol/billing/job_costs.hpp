// What users are told about the money of a job: which budget pays, what it would cost, and what it has cost.
#pragma once

#include <string>
#include <vector>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Writes the budget, family and cost caps into a new job, whose user and parent must be set. Returns warnings.
Result<std::vector<Reason>> choose_budget(Now now, const Billing& books, const Caller& caller,
                                          Shared<JobRequest>& request);

// Returns the time at which the task's current run started; unknown if it has not started.
WallTime start_of_task(Now now, const Billing& books, const Origin::Job& task);

// Completes the terms of each line, and says what the request's budget covers.
void add_costs(Now now, const Billing& books, const JobRequest& request, Quote& quote);
void add_costs(Now now, const Billing& books, ApiAnswer& answer);

}  // namespace hansa::billing
