// The secret variables of a platform's member, which must not even reach the platform.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Removes from the job those that the user has not named, if the site asks for that, and says which.
Status withhold_variables(Daemon& daemon, const Work& work, const SubmitForm& form, nlohmann::ordered_json& job);

}  // namespace hansa::client
