// How the job of a development machine is told from other jobs with a workspace.
#pragma once

#include <string_view>

namespace hansa {

// The first lines of src/dev_machines/run_machine.sh. Stored jobs have them, so they never change.
inline constexpr std::string_view machine_script_head = "#!/bin/sh\n# The program of a development machine.";

}  // namespace hansa
