// Which read-only mounts leave their files writable while the job runs at home.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// The mounts that hold caches. A program that can't update its cache computes or downloads everything in each run.
std::vector<MountForm> caches_among(std::vector<MountForm> mounts);

// Lets the job write to these mounts at home, except where the command line names a read-only mount.
void open_at_home(const std::vector<MountForm>& mounts, const SubmitForm& form, nlohmann::ordered_json& job);

}  // namespace hansa::client
