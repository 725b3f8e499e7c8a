// How a job names its mounts: --mount, and Pyxis's options in directives and srun lines.
#pragma once

#include <string>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {

// Reads SOURCE[:PATH][:rw|ro]. Relative paths begin at `folder`, and a backslash escapes a colon. The source is a
// data set if it is dataset:NAME, or a name that no file in the folder has.
Result<MountForm> parse_mount(const std::string& text, const std::string& folder);
std::string mount_text(const MountForm& mount);
// Reads Pyxis's form, SOURCE[:PATH][:FLAG+FLAG…]. The mount is writable unless a flag is "ro".
Result<MountForm> parse_pyxis_mount(const std::string& text, const std::string& folder);
// True for devices and system files mounted at their own paths. The host or the image has those, so they aren't sent.
bool is_left_to_host(const MountForm& mount);

Status add_mount(const std::string& value, SubmitForm& form);
Status add_container_mounts(const std::string& value, SubmitForm& form);
Status mount_home(const std::string& value, SubmitForm& form);
Status hide_home(const std::string& value, SubmitForm& form);

// Call this once the job's image is known. For a job without an image, Pyxis's options are only passed on to Slurm.
Status add_pyxis_mounts(const Work& work, SubmitForm& form);

}  // namespace hansa::client
