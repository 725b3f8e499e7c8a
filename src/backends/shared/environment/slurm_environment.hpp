// SLURM_ variables, for scripts that were written for Slurm: the common ones, from what Hansa knows of a run.
//
// docs/users/variables.md lists them. A run's first task is the script itself, as in a batch step, without srun.
// What the job's user set by these names stays only where nothing is said of it here.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "hansa/types/passed_options.hpp"
#include "src/backends/shared/environment/job_environment.hpp"

namespace hansa {

void add_slurm_variables(const StartRun& start, const JobPayload& payload, const JobPlace& place,
                         std::map<std::string, std::string>& out);

// Whether a variable tells of the submission: its array, its name, where it was made. A host's own Slurm knows only the
// job that Hansa submits there, which is no array and has another name and folder, so that Hansa sets these there too.
bool tells_of_submission(std::string_view variable);
// Of the user's options that a host's Slurm does not get, or gets in other words.
std::map<std::string, std::string> variables_unknown_to_slurm(const PassedOptions& passed);

// "64", or "64(x2)" for two nodes, as Slurm writes what each node has.
std::string slurm_per_node(std::uint64_t each, std::size_t nodes);
// "2(x3),1": tasks spread over nodes, as even as can be, the first ones with more.
std::string slurm_tasks_per_node(std::uint64_t tasks, std::size_t nodes);
// "a100-[0-2,5]": nodes by names that a shell could expand.
std::string slurm_node_list(const Allocation& allocation);

}  // namespace hansa
