// The variables in which sbatch repeats a job's options, spelled as Slurm 22.05 spells them.
#pragma once

#include <map>
#include <string>

#include "hansa/types/passed_options.hpp"

namespace hansa {

// Sets the option's variable, such as SLURM_CPUS_PER_TASK for "cpus-per-task", if the option was given.
void repeat_option(const std::string& option, const PassedOptions& passed, std::map<std::string, std::string>& out);

void repeat_options(const PassedOptions& passed, std::map<std::string, std::string>& out);

}  // namespace hansa
