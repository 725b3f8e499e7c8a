// The options for wishes about time, money and speed: --deadline, --max-cost, --speed.
#pragma once

#include <ctime>
#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// A span from now ("8h", "+90m"), a moment in sbatch's words, or a date and time with its zone ("2026-12-24T18:00Z").
Result<std::time_t> parse_deadline(std::string_view text, std::time_t now);

Status set_deadline(const std::string& value, SubmitForm& form);
// With Slurm's meaning.
Status sbatch_deadline(const std::string& value, SubmitForm& form);
Status set_max_cost(const std::string& value, SubmitForm& form);
// "h800=2.5,v100=0.4"
Status add_speeds(const std::string& value, SubmitForm& form);

}  // namespace hansa::client
