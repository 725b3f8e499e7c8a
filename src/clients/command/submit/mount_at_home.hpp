// Which read-only mounts leave their files writable while the job runs at home.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Lets the job write at home to the caches among the project's mounts, since a program that can't update its cache
// computes or downloads everything in each run. It may also write to the mounts that Hansa has `added` by itself.
// A read-only mount on the command line stays read-only.
void open_at_home(std::vector<MountForm> of_project, const std::vector<MountForm>& added, const SubmitForm& form,
                  nlohmann::ordered_json& job);

}  // namespace hansa::client
