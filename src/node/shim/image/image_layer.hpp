// A layer above a job's image, into which the job writes. It lies in the run's temporary folder: so it counts as the
// run's disk, and ends with it.
//
// In an overlay, the image's files would keep their owner, the daemon's user. So a root wrapper first makes an idmapped
// mount of the image, in which the job's user owns them. Without root, the job runs as the daemon's user anyway.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Shows a folder of the daemon's user at `path`, with the job's user as its owner. Returns false with errno set.
bool mount_as_owned_by_job(const RunSpec& spec, const std::string& folder, const std::string& path);

// Mounts the layer over the image's path. Call it as root or in a user namespace, in the job's mount namespace, before
// the job's user owns the temporary folder. On failure it returns false with errno set, and the image is unchanged.
bool mount_image_layer(const RunSpec& spec);

// Mounts a trial layer in a child process, for this user and group, on the file system of `folder`.
bool can_mount_image_layers(const std::string& folder, uid_t user, gid_t group);

}  // namespace hansa
