// Selects jobs for a daemon of release 0.5.0 or older, which knows only a part of the selector.
//
// Such a daemon lists too many jobs. The command applies the daemon's own matches() to each of them.
#pragma once

#include "src/clients/command/jobs/job_list.hpp"

namespace hansa::client {

// Whether a job, listed with all its fields, meets the selector.
bool is_selected_here(const JobSelector& selector, const nlohmann::json& job);

// As for_each_job(), with all fields. A name in the selector that means no job is an error.
Status select_for_older_daemon(Daemon& daemon, const JobSelector& selector, const JobVisitor& visit);

}  // namespace hansa::client
