// srun's command line: its own options, and those that it shares with sbatch.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "src/api/job_options/args.hpp"

namespace hansa::client {

// By their full names; the words are the command. An option that is not known is kept, if it needs no guess.
Result<Args> parse_srun(std::span<const std::string> words);

bool is_srun_option(const std::string& name);
std::vector<std::string> as_words(const Args& args);
std::string name_of_step(const Args& args);
// With the options that variables such as SLURM_LABELIO stand for (srun_variables.cpp). The command line goes first.
Args with_srun_variables(Args args, bool is_in_job);
// Those that say what an allocation must have.
Args allocation_options(const Args& args);

}  // namespace hansa::client
