// How a job names its mounts: --mount, and Pyxis's options in directives and srun lines.
#pragma once

#include <string>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {

// SOURCE[:PATH][:rw|ro]. Relative paths begin at `folder`, and a backslash keeps a colon in a name. The source is a
// data set if it is dataset:NAME, or a name that no file in the folder has.
Result<MountForm> parse_mount(const std::string& text, const std::string& folder);
// The other way.
std::string mount_text(const MountForm& mount);
// SOURCE[:PATH][:FLAG+FLAG…], writable unless a flag is "ro".
Result<MountForm> parse_pyxis_mount(const std::string& text, const std::string& folder);
// Devices and the system's files at their own paths: a host and its image bring those.
bool is_left_to_host(const MountForm& mount);

Status add_mount(const std::string& value, SubmitForm& form);
Status add_container_mounts(const std::string& value, SubmitForm& form);
Status mount_home(const std::string& value, SubmitForm& form);
Status hide_home(const std::string& value, SubmitForm& form);

// Once the job's image is known. Without one, Pyxis's options are left to a Slurm.
Status add_pyxis_mounts(const Work& work, SubmitForm& form);

}  // namespace hansa::client
