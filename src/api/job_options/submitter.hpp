// What a job inherits from the process that submits it: its group, its umask and its soft limits.
#pragma once

#include <string>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

Status sbatch_propagate(const std::string& value, SubmitForm& form);

void inherit_from_this_process(SubmitForm& form);

}  // namespace hansa::client
