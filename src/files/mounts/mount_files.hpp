// Reads a job's folder and its mounts. It takes whatever this process may read, so it runs as their user.
#pragma once

#include <string>

#include "hansa/types/job.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/volumes/volume_walk.hpp"

namespace hansa::staging {

// Refuses a source that is a home folder, holds keys, or has become a link or another kind of file since submission.
Status check_mount_source(const Mount& mount, const std::string& users_home);

// Both select a folder's files, but no secret keys, ignored paths, or subfolders sent apart. Neither follows a link.
InputOptions options_for_copy(const FileRoot& root, const BundleLimits& limits);
VolumeSource source_for_volume(const FileRoot& root);

// Packs the submission folder, if it is sent, and the copied mounts. `followed` has the real paths of mounts' files.
Result<PackedInputs> pack_copies(const JobHome& home, const BundleLimits& limits, const KnownFilesPlace& known,
                                 ChunkSink& sink);

// Makes the job's changes to its folder and copied mounts its results. Call it once those files are among the inputs.
void ask_for_changes(const JobHome& home, JobPayload& payload);
// At the host: a link that names a file of its own mount by an absolute path becomes a relative one.
void make_mount_links_relative(const std::map<std::string, std::string>& options, std::vector<ManifestEntry>& found);

}  // namespace hansa::staging
