// The copy of a workspace in a run's work folder. All calls wait for the disk.
#pragma once

#include <atomic>
#include <string>

#include "src/files/volumes/volume_pack.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa::staging {

// Copies the workspace from the cache, readable only by its owner. A complete copy stays: its job may have started.
Status lay_out_workspace(const Volume& volume, const std::string& cached, const std::string& work, const RunKey& run,
                         const std::atomic<bool>& cancelled);

bool has_whole_copy(int work, const RunKey& run);

// Packs one run's workspace for each save, and reads only the files that have changed since the last save.
struct WorkspacePacker {
  // Returns the zero hash if the run has no complete copy of its workspace.
  Result<ContentHash> pack(const Result<std::string>& work, const RunKey& run, const VolumeLimits& limits,
                           UserVolumes& store);

  KnownChunks known;
  std::atomic<bool> cancelled = false;
};

}  // namespace hansa::staging
