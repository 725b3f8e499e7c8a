// How a job without a submission folder hands its files from one run to the next (S46 to S48).
//
// The host of a run that ends early collects all that the run has changed. The origin applies these changes to the
// job's inputs. A folder that is too large for inputs is not cut short, because a job can't tell which half it got:
// only the results that the job has named go on then.
//
// Mounts and the checkpoint folder travel by their own rules, and are left as they are here.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/pack.hpp"

namespace hansa::staging {

Manifest files_where(Manifest files, const PathFilter& passes);
Manifest without_folder(Manifest files, const std::string& folder);
// False for logs, the temporary home and mounts.
bool is_of_work_folder(const std::string& path);

// The patterns of --output, and the folders of output data sets.
std::vector<std::string> named_results(const JobRequest& request, const JobPayload& payload);
// A filter for the paths that match a pattern, or lie outside the work folder.
PathFilter selected_by(const std::vector<std::string>& patterns);

// The payload of the next run, or nullopt if its inputs would exceed the limits or not fit into an award.
std::optional<JobPayload> with_changes(JobPayload payload, const Manifest& changes, const std::string& checkpoint,
                                       const BundleLimits& limits);

// What the job would have left if it had run only once. `payload` is that of its last run.
Manifest final_results(const JobPayload& payload, const Manifest& of_earlier_runs, const Manifest& of_last_run);

}  // namespace hansa::staging
