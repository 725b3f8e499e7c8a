// DependencyCheck: whether the dependencies of a job are met. It only reads, and is made anew for each question.
#pragma once

#include "protocol/handoff/jobs/dependencies.hpp"

namespace hansa {

// From best to worst. lacks_results: the other job completed, but results of it are missing or in conflict (H18a).
enum class DependencyState : std::uint8_t { met, lacks_results, waiting, never };

struct DependencyCheck {
  const JobTable& jobs;
  const Dependencies& dependencies;

  DependencyState state_of(const JobRecord& record) const;
  DependencyState state_of(const JobRecord& record, const Dependency& dependency) const;
  // A job that this one waits for by afterok, whose results are missing or in conflict.
  std::optional<JobId> lacking_results_for(const JobRecord& record) const;
};

// The job whose dependency can never be met, and which keeps this one from ending: this job itself, one of its tasks,
// or a job that it waits for, also through others. The search is bounded, so it may miss a distant one.
std::optional<JobId> find_blocker(const DependencyCheck& check, const JobId& id);

}  // namespace hansa
