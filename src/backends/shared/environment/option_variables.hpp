// The variables in which sbatch repeats a job's options, spelled as Slurm 22.05 spells them.
#pragma once

#include <map>
#include <string>

#include "hansa/types/passed_options.hpp"

namespace hansa {

// SLURM_CPUS_PER_TASK for "cpus-per-task", if the option was given.
void repeat_option(const std::string& option, const PassedOptions& passed, std::map<std::string, std::string>& out);

// All that Slurm repeats or derives from an option alone.
void repeat_options(const PassedOptions& passed, std::map<std::string, std::string>& out);

}  // namespace hansa
