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
  bool packs = false;              // an offer counts as worse the more it fragments nodes (packing.hpp)

  // Returns the option with the job's speed in that pool, and the time until its deadline.
  Option applied(Option option, Instant now, const JobRequest& request, const std::string& pool,
                 const std::string& model) const;
};

// Returns the reference cost for comparing offers: that of the paid offer with the lowest cost × time, among those that
// end `gain_min` sooner than every free offer. It is capped at the cost of `home`, if that is not free.
CostBasis cost_basis_of(const Score& score, const JobRequest& request, std::vector<Option> offers,
                        const std::optional<Option>& home, Duration gain_min);

Instant instant_of(Now now, WallTime time);

// How long the job may wait for a cheaper or greener hour: until its deadline, less 1.25 time limits and 30 seconds.
Duration time_to_spare(Now now, const JobRequest& request);

// The job's speed on its fastest model, as it states it.
double best_stated_speed(const JobRequest& request);

}  // namespace hansa
