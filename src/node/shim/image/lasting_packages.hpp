// What a job writes into its image ends with the job. With a workspace, what pip installs goes there instead.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Puts hansa_workspace.py into each Python of the image's PATH. Call it as the job's user, inside an image that has a
// writable layer. In a read-only image, pip chooses the home by itself.
void send_pip_to_workspace(const RunSpec& spec);

}  // namespace hansa
