// The secret variables of a platform's member, which must not even reach the platform.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// If the site asks for it, removes the secret variables that the user has not named from the job, and lists them.
Status withhold_variables(Daemon& daemon, const Work& work, const SubmitForm& form, nlohmann::ordered_json& job);

}  // namespace hansa::client
