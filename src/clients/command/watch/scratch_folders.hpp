// Finds the folders in which a watched run only kept temporary files. Nothing in them is worth sending.
#pragma once

#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/watch/strace_log.hpp"

namespace hansa::client {

// Whether the run used nothing that was in the folder before, and left nothing in it. `uses` has plain paths.
bool is_scratch_folder(const std::string& folder, const FileUses& uses);

// Whether the job can make this scratch folder at a host, where only /tmp, /var/tmp and its temporary home are
// writable.
bool is_made_at_host(const std::string& folder, const FileUses& uses, const JobSurvey& survey);

}  // namespace hansa::client
