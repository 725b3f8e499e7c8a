// Aims: a job's deadline, speeds and cost basis at the time of a call. They turn an offer into an option for the job.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/score.hpp"

namespace hansa {

struct Aims {
  Instant ends_by = end_of_time;
  std::vector<ModelSpeed> speeds;  // as the job states them, or as runs of its kind have shown them
  CostBasis basis{};               // set once the offers are known

  // Returns the option with the job's speed in that pool, and the time until its deadline.
  Option applied(Option option, Instant now, const JobRequest& request, const std::string& pool,
                 const std::string& model) const;
};

// The cost that offers are measured against: that of the best value for money among the offers that end `gain_min`
// sooner than every free one. It is at most the cost of `home`, where each job has a start of its own.
CostBasis cost_basis_of(const Score& score, const JobRequest& request, std::vector<Option> offers,
                        const std::optional<Option>& home, Duration gain_min);

// Converts a wall time, read by this site's own clock, into an instant.
Instant instant_of(Now now, WallTime time);

// How long the job may wait for a better hour. A quarter of its time limit and half a minute are kept in reserve.
Duration time_to_spare(Now now, const JobRequest& request);

// The job's speed on its fastest model, as it states it.
double best_stated_speed(const JobRequest& request);

}  // namespace hansa
