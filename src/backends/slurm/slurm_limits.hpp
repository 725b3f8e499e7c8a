// Which of the submitter's ulimits a job inherits under Slurm. Many clusters don't pass on their login nodes' limits.
#pragma once

#include <string>

namespace hansa {

// Returns the limits' names as --propagate takes them. `configuration` is the output of `scontrol show config`.
std::string propagated_limits(const std::string& configuration);

}  // namespace hansa
