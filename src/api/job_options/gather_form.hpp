// All that describes a job, read in the order in which the sources override each other.
#pragma once

#include <functional>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {

// Applies #SBATCH lines, then SBATCH_ variables, then #HANSA lines, then `command_line`. Later sources win.
Result<SubmitForm> gather_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line);

// Checks the paths of -o and -e before any upload; the daemon checks again. If both name one file, -e is dropped.
Status check_streams(SubmitForm& form);

}  // namespace hansa::client
