// The images of a submission: fetched as the user, with their logins, and uploaded to the daemon.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/passed_options.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Uploads each image that the job names, and replaces its field "image" by volumes. For a quote no layer is fetched.
Status send_images(Daemon& daemon, nlohmann::ordered_json& job, bool for_quote);

// Whether `site` runs jobs in images. If `site` is empty: whether any site of the federation does.
bool runs_images(Daemon& daemon, const std::string& site = {}, const std::string& pool = {});

// Steps share their job's container, so container flags on the script's srun lines are applied to the whole job. A flag
// that no site supports is dropped with a remark, also if it is on an #SBATCH line.
void adopt_flags_of_steps(Daemon& daemon, std::string_view script, LaunchOptions& launch);

}  // namespace hansa::client
