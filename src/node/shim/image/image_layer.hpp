// A layer above a job's image, into which the job writes. It lies in the run's temporary folder: so it counts as the
// run's disk, and ends with it.
//
// An overlay keeps the owners of the image's files, and those are the daemon's. So root first mounts the image with
// its own id mapped to the job's. Under an ordinary daemon the job owns them already.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

// As root or in a user namespace, in a mount namespace of the job, before its user owns the temporary folder. From
// then on the image's own path leads to the layer. False with errno set: the image is as it was.
bool mount_image_layer(const RunSpec& spec);

// Tries it in a child, for a job of this account, on the file system of this folder.
bool can_mount_image_layers(const std::string& folder, uid_t user, gid_t group);

}  // namespace hansa
