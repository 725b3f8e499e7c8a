// The images of a submission: fetched as the user, with their logins, and uploaded to the daemon.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/passed_options.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Replaces the fields "image" of a job by volumes. For a quote no layer is fetched.
Status send_images(Daemon& daemon, nlohmann::ordered_json& job, bool for_quote);

// Whether that site runs jobs in images. Without a site, whether any of the federation does.
bool runs_images(Daemon& daemon, const std::string& site = {}, const std::string& pool = {});

// Steps share their job's container, so what the script's srun lines ask of it holds for the job, if a site can do it.
// An #SBATCH line that no site can honour is left out, like any other.
void adopt_flags_of_steps(Daemon& daemon, std::string_view script, LaunchOptions& launch);

}  // namespace hansa::client
