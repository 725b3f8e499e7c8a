// Aims: what a job's wishes come to at the moment of a call. They turn what a site offers into an option for this job.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/score.hpp"

namespace hansa {

struct Aims {
  Instant ends_by = end_of_time;
  std::vector<ModelSpeed> speeds;  // as the job states them, or as runs of its kind have shown them
  CostBasis basis{};               // once the offers are known

  // With the job's speed in that pool, and the time until its deadline.
  Option applied(Option option, Instant now, const JobRequest& request, const std::string& pool,
                 const std::string& model) const;
};

// The cost of the offer that gives most for its money, among those that gain enough over every free one. No more than
// that of `home`, where each job has a start of its own.
CostBasis cost_basis_of(const Score& score, const JobRequest& request, std::vector<Option> offers,
                        const std::optional<Option>& home, Duration gain_min);

// `time` is by this site's own clock.
Instant instant_of(Now now, WallTime time);

// How long the job may wait for a better hour. A quarter of its time limit and half a minute are kept in reserve.
Duration time_to_spare(Now now, const JobRequest& request);

// The job's speed on its fastest model, as it states it.
double best_stated_speed(const JobRequest& request);

}  // namespace hansa
