// Which of its submitter's limits a job inherits under Slurm. Many clusters keep those of their login nodes from jobs.
#pragma once

#include <string>

namespace hansa {

// From the text of `scontrol show config`: names, as --propagate takes them.
std::string propagated_limits(const std::string& configuration);

}  // namespace hansa
