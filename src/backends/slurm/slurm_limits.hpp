// Which of its submitter's limits a job inherits under Slurm. Many clusters keep those of their login nodes from jobs.
#pragma once

#include <string>

namespace hansa {

// Returns the limits' names as --propagate takes them. `configuration` is the output of `scontrol show config`.
std::string propagated_limits(const std::string& configuration);

}  // namespace hansa
