// Packs a folder as a volume, with one chunk and one part of the list in memory.
//
// Small files share chunks. File paths, not offsets, decide where chunks and parts end, so an edit changes few of them.
#pragma once

#include <map>
#include <vector>

#include "src/files/pack.hpp"
#include "src/files/volumes/volume_walk.hpp"

namespace hansa::staging {

// The chunks of files, by a hash of those files' paths, inodes, sizes and times.
using KnownChunks = std::map<ContentHash, std::vector<ContentHash>>;

// Returns the volume's hash. Files that `known` has are not read, and the sink does not get their chunks. Afterwards
// `known` describes the folder as it is now. Holes are not read. A folder that a job wrote is measured first.
Result<ContentHash> pack_volume(const VolumeSource& source, const VolumeLimits& limits, ChunkSink& sink,
                                KnownChunks& known);

// Packs the folder `path` within a job's folder as a volume, without the files that hold keys.
Result<ContentHash> pack_job_output(const std::string& job_folder, const std::string& path, const VolumeLimits& limits,
                                    ChunkSink& sink);

}  // namespace hansa::staging
