// Combines the runs of a job whose results the user's command merges, or that hands its files on, so that the user sees
// them as one run.
//
// state/outputs holds the changes of all runs. Once a later run has other inputs, it also holds the first run's inputs.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

std::string all_results_holder(const JobId& job);
std::string first_inputs_holder(const JobId& job);
// An empty manifest under this name records that the user deleted the job's results. Any job may have one.
std::string discarded_holder(const JobId& job);

// These three wait for the disk, and are idempotent. Results count against an organisation's share.
Status keep_results(const Context& context, const std::string& holder, const RunKey& run, const Manifest& results);
Status add_unmerged_run(const Context& context, const RunKey& run, const Manifest& results);
Status keep_first_inputs(const Context& context, const JobId& job, const Manifest& inputs);

}  // namespace hansa::staging
