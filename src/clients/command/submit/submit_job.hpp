// From what is to be run and how, to a job at the daemon. `hansa submit` and hansa-sbatch differ only in how their
// command lines are read and what they print.
#pragma once

#include "src/api/job_options/gather_form.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

// Adds what the script's srun lines and the project's file say.
Status complete_form(Daemon& daemon, const Project& project, const Work& work, SubmitForm& form);
// Prints warnings only.
Result<Reply> send_job(Context& context, const Work& work, SubmitForm form);
// Prints the job's id, and waits for its end if the form says so.
Outcome tell_submitted(Context& context, const SubmitForm& form, const Reply& reply);
// For a job of Hansa's own. `options` are those of hansa submit, with their values. Returns the job's id.
Result<std::string> submit_quietly(Context& context, const Work& work,
                                   const std::vector<std::pair<std::string, std::string>>& options);
Outcome submit_job(Context& context, const Work& work, const SubmitForm& form);

}  // namespace hansa::client
