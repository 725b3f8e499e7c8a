// Makes a job root inside its image, by one more user namespace. The job's mounts and network belong to namespaces
// above that one, so this root has rights over the job's own files alone.
#pragma once

#include <string>
#include <string_view>

namespace hansa {

// Call this as the job's user, after entering the job's root. Returns false with errno set on failure.
bool become_root_inside();
bool keep_rights_over_files();  // drops other capabilities; an exec into the job calls it too

// Rewrites root's line in the /etc/passwd of a writable image. A file that was mounted there could not be replaced,
// which a package does when it adds a user. Returns false if the image has no such line.
bool give_root_its_home(const std::string& image, const std::string& home);
// apt would download as a user of its own, and checks that it has become that user. Call this in the job's root.
void let_apt_stay_root();

// A newly executed helper makes the namespace, because a process that has changed its user may not write its uid_map.
inline constexpr std::string_view hand_out_root_option = "--hand-out-root";
int hand_out_root();

}  // namespace hansa
