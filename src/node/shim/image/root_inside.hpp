// Makes a job root inside its image, by one more user namespace. The job's mounts and network belong to namespaces
// above that one, so this root has rights over the job's own files alone.
#pragma once

#include <string_view>

namespace hansa {

// As the job's user, in its root. False with errno set.
bool become_root_inside();
bool keep_rights_over_files();  // its last step, which an exec repeats

// The program that makes the namespace. A process that has changed its user may not write its own map of users.
inline constexpr std::string_view hand_out_root_option = "--hand-out-root";
int hand_out_root();

}  // namespace hansa
