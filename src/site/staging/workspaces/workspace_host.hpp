// WorkspaceHost: packs a guest's workspace when its origin asks, and keeps the last volume for it to fetch.
//
// Threading: any thread. Contract: docs/contributors/protocol/09-volumes.md.
#pragma once

#include "src/site/staging/volumes/output_volumes.hpp"
#include "src/site/staging/workspaces/workspace_folder.hpp"

namespace hansa::staging {

class WorkspaceHost {
 public:
  WorkspaceHost(const VolumeOptions& options, const VolumeSeams& seams, OutputVolumes& outputs)
      : options_(options), seams_(seams), outputs_(outputs) {}

  void on_get(const SiteName& from, const WorkspaceGet& get);
  void forget(const RunKey& run);
  void stop();

 private:
  struct Packing : WorkspacePacker {
    bool is_busy = false;
    WorkspaceData answer;  // the last answer, resent if its request is repeated
    ContentHash kept;
  };
  void pack(const SiteName& origin, const WorkspaceGet& get, Packing& packing);

  const VolumeOptions& options_;
  const VolumeSeams& seams_;
  OutputVolumes& outputs_;
  std::mutex mutex_;
  std::map<RunKey, std::shared_ptr<Packing>> packings_;
  FairWorkers workers_{SharedResource::workspace_packings};
};

}  // namespace hansa::staging
