// Puts miss layers (miss_layer.hpp) beneath a job's root and its temporary home. FolderLayer does so for its folder.
#pragma once

#include <string>
#include <vector>

#include "src/node/shim/misses/miss_layer.hpp"

namespace hansa {

// Call it in the job's mount namespace, with the mounts that MountTree has built in `scratch`. It replaces their
// sources with overlays, and mounts one over the home folder. Returns false with errno set.
bool lay_over_miss_layers(const RunSpec& spec, const MissLayer& misses, const std::string& scratch,
                          std::vector<Bind>& mounts);

// Whether an ordinary user may mount FUSE and overlays in a user namespace. It tries both in a child process.
bool user_can_mount_miss_layers();

// Call it when the job is dead. An overlay marks a shown folder that the job has deleted with a device file.
void remove_whiteouts_from_home(const RunSpec& spec);

}  // namespace hansa
