// Checks that a job sends or overwrites files outside its folder only with its user's consent.
//
// A script may come from anybody's repository, and its directives can set every option. So the check looks at the real
// paths that all options lead to in the end, and compares them with what the user typed (SubmitForm::typed) or has
// agreed to. Mounts and images can keep a job at home instead of refusing it, so Project checks those beforehand.
#pragma once

#include "hansa/types/job_home.hpp"
#include "src/clients/command/files/bundle.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/submit/project.hpp"
#include "src/clients/command/submit/submit_folder.hpp"

namespace hansa::client {

// Packs the job's inputs, and checks them together with its variants' scripts and its logs. A refusal names the files,
// and gives the command that allows them.
Result<Bundle> pack_with_consent(Context& context, const Project& project, const Work& work, const SubmitForm& form,
                                 const SubmitFolder& folder);

// The patterns of the job's logs that lead into its folder now. They must still do so when the logs are written.
std::vector<std::string> logs_inside_folder(const SubmitForm& form, const JobHome& home);

}  // namespace hansa::client
