// The runs of a job whose user's command merges the results, or that hands its files on. To its user they look like one
// run.
//
// The book of outputs holds what all runs have changed, and, once a later run has other inputs, those of the first.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

std::string all_results_holder(const JobId& job);
std::string first_inputs_holder(const JobId& job);
// Of any job: an empty manifest, which says that a user deleted the results.
std::string discarded_holder(const JobId& job);

// All wait for the disk, and may be repeated. Results count against an organisation's share.
Status keep_results(const Context& context, const std::string& holder, const RunKey& run, const Manifest& results);
Status add_unmerged_run(const Context& context, const RunKey& run, const Manifest& results);
Status keep_first_inputs(const Context& context, const JobId& job, const Manifest& inputs);

}  // namespace hansa::staging
