// From what a job brings to what its wrapper mounts: its folder, its environments, its data sets and its image.
#pragma once

#include <optional>
#include <string>

#include "src/backends/shared/environment/job_environment.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// From the temporary home to a folder that was brought from the user's.
std::optional<Bind> link_from_home(const std::string& home, const std::string& path);

// Once `spec` has its folders and its user. Fills in its mounts, and changes `place` to what the job sees. An error
// when the job brings something that this host can't mount.
Status choose_mounts(const BackendSettings& settings, const StartRun& command, const JobPayload& payload, RunSpec& spec,
                     JobPlace& place);

}  // namespace hansa
