// srun's command line: its own options, and those that it shares with sbatch.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "src/api/job_options/args.hpp"

namespace hansa::client {

// Returns options by their long names, and the command as the words. An unknown long option is kept as it was typed.
Result<Args> parse_srun(std::span<const std::string> words);

bool is_srun_option(const std::string& name);
std::vector<std::string> as_words(const Args& args);
std::string name_of_step(const Args& args);
// Adds the options that variables such as SLURM_LABELIO stand for (srun_variables.cpp). The command line wins.
Args with_srun_variables(Args args, bool is_in_job);
// Keeps only the options that describe the allocation, and drops those of the step.
Args allocation_options(const Args& args);

}  // namespace hansa::client
