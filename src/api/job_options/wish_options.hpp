// The options for wishes about time, money and speed: --deadline, --max-cost, --speed.
#pragma once

#include <ctime>
#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Reads a span from now ("8h", "+90m"), a time as --begin takes it, or a time with its zone ("2026-12-24T18:00Z").
Result<std::time_t> parse_deadline(std::string_view text, std::time_t now);

Status set_deadline(const std::string& value, SubmitForm& form);
// As in Slurm, a job that can't end by this deadline is cancelled. A deadline from set_deadline() never cancels a job.
Status sbatch_deadline(const std::string& value, SubmitForm& form);
Status set_max_cost(const std::string& value, SubmitForm& form);
// Reads the job's relative speed on each model, such as "h800=2.5,v100=0.4".
Status add_speeds(const std::string& value, SubmitForm& form);

}  // namespace hansa::client
