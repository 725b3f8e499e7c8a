// The options by which Slurm's commands choose jobs, as criteria of a JobSelector.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "hansa/types/job_selector.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Splits the option's last value at commas. An empty value gives one empty item, which matches no job: an unset shell
// variable must not select everybody's jobs.
JobSelector::Words listed(const Args& args, std::string_view option);
// The same for an option that takes users by their names or their numbers.
JobSelector::Words listed_users(const Args& args, std::string_view option);

// The sites in --clusters; empty for "all". An unknown name is refused, or else its jobs would seem to have ended.
Result<JobSelector::Words> sites_named(Daemon& daemon, const Args& args);

// Reads --account, --qos, --licenses, --reservation, --wckey, --nodelist and --clusters.
Status read_shared_criteria(Daemon& daemon, const Args& args, JobSelector& selector);

}  // namespace hansa::client
