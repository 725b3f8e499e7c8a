// Finds out by trying what a job's user can mount on this machine. The daemon asks at its start.
#pragma once

#include <string_view>

namespace hansa {

inline constexpr std::string_view mount_trial_option = "--try-mounts";

// `words`: the user and the group that root shall become, the runtimes to try, and a null. Prints a FieldText with
// "folders", "apptainer", "root_inside", "miss_layers", the fields of try_sandbox(), and "runtime" (the path of the
// first that works) or "problem".
int try_mounts(char** words);

}  // namespace hansa
