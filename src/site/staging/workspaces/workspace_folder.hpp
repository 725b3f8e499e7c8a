// The copy of a workspace in a run's work folder. All calls wait for the disk.
#pragma once

#include <atomic>
#include <string>

#include "src/files/volumes/volume_pack.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa::staging {

// From the cache. A whole copy stays as it is, because its job may have started. Only its owner can read it.
Status lay_out_workspace(const Volume& volume, const std::string& cached, const std::string& work, const RunKey& run,
                         const std::atomic<bool>& cancelled);

// Whether the run's folder holds all of its workspace.
bool has_whole_copy(int work, const RunKey& run);

// Packs one run's copy again and again, and reads only the files that have changed.
struct WorkspacePacker {
  // Zero for a run that has no whole copy.
  Result<ContentHash> pack(const Result<std::string>& work, const RunKey& run, const VolumeLimits& limits,
                           UserVolumes& store);

  KnownChunks known;
  std::atomic<bool> cancelled = false;
};

}  // namespace hansa::staging
