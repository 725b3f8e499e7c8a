// What volumes ask of the daemon around them.
#pragma once

#include <functional>

#include "src/site/staging/seams.hpp"
#include "src/site/staging/volumes/volume_store.hpp"

namespace hansa::staging {

// The versions of this site's workspaces, and which run may add one. Any thread; all may block.
class WorkspaceVersions {
 public:
  virtual ~WorkspaceVersions() = default;
  // Returns the newest.
  virtual Result<Volume> open(const OpenWorkspace& command) = 0;
  // What the job's user must know of this version of its workspace; usually nothing.
  virtual Reason remark_on(const JobRequest& request, const Volume& volume) const = 0;
  // With their hosts.
  virtual std::map<RunKey, SiteName> running() const = 0;
  virtual bool may_save(const RunKey& run) const = 0;
  // Returns it with its workspace's name and its number.
  virtual Result<Volume> add(const RunKey& run, Volume volume) = 0;
  // Of the run's workspace. False if it has only one version.
  virtual bool drop_older_versions(const RunKey& run) = 0;
};

// All outlive Volumes.
// A run's work folder, once it has what the job has written to its workspace so far. It may block.
using CurrentFolder = std::function<Result<std::string>(const RunKey& run, const std::atomic<bool>& cancelled)>;

struct VolumeSeams {
  StagingDirectory& directory;
  BulkSender& sender;
  StagingHandler& handler;
  VolumeStore::NeededBy needed;
  std::function<bool(const JobId& job, const ContentHash& volume)> job_names;
  // What this site's policy says. It may block.
  std::function<Status(const SiteName& from, const VolumeOffer& offer)> admits;
  // For output data sets, of this site's own jobs.
  std::function<Shared<JobRequest>(const JobId& job)> request_of{};
  std::function<ContentHash(const JobRequest& request)> owner_of{};
  std::function<Result<std::uint32_t>(const JobRequest& request, const Volume& volume)> add_version{};
  // For workspaces.
  WorkspaceVersions* workspaces = nullptr;
  CurrentFolder current_folder_of{};
  // Fails once the user's organisation is suspended. It may block.
  std::function<Status(const std::string& user)> may_go_on = [](const std::string&) { return success(); };
};

}  // namespace hansa::staging
