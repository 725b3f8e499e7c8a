// All that describes a job, read in the order in which the sources override each other.
#pragma once

#include <functional>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {

// #SBATCH lines, then SBATCH_ variables, then #HANSA lines, then what `command_line` adds.
Result<SubmitForm> gather_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line);

// Before files are packed and sent; the daemon checks again. One file for both is one stream, as it is without --error.
Status check_streams(SubmitForm& form);

}  // namespace hansa::client
