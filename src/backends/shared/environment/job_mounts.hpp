// Decides what a job's wrapper mounts: the job's folder, its environments, its data sets and its image.
#pragma once

#include <optional>
#include <string>

#include "src/backends/shared/environment/job_environment.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// If `path` lies in the user's `home`, returns a link to it from the same place in the job's temporary home.
std::optional<Bind> link_from_home(const std::string& home, const std::string& path);

// Fills in the mounts of `spec`, which must have its folders and user already, and changes `place` to the paths that
// the job sees. Fails if the job brings something that this host can't mount.
Status choose_mounts(const BackendSettings& settings, const StartRun& command, const JobPayload& payload, RunSpec& spec,
                     JobPlace& place);

}  // namespace hansa
