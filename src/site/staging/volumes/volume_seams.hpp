// The interfaces and callbacks that the volume code needs from the rest of the daemon.
#pragma once

#include <functional>

#include "src/site/staging/seams.hpp"
#include "src/site/staging/volumes/volume_store.hpp"

namespace hansa::staging {

// The versions of this site's workspaces, and which run may add one. Any thread; all may block.
class WorkspaceVersions {
 public:
  virtual ~WorkspaceVersions() = default;
  // Gives the workspace to the run, and returns its newest version.
  virtual Result<Volume> open(const OpenWorkspace& command) = 0;
  // A warning for the job's user about this version of the workspace; usually empty.
  virtual Reason remark_on(const JobRequest& request, const Volume& volume) const = 0;
  // The runs that have a workspace now, with their hosts.
  virtual std::map<RunKey, SiteName> running() const = 0;
  virtual bool may_save(const RunKey& run) const = 0;
  // Adds a version, and returns the volume with the workspace's name and the version number filled in.
  virtual Result<Volume> add(const RunKey& run, Volume volume) = 0;
  // Deletes all but the newest version of the run's workspace. False if there was only one.
  virtual bool drop_older_versions(const RunKey& run) = 0;
};

// Returns a run's work folder, after bringing it up to date with what the job wrote to its workspace. It may block.
using CurrentFolder = std::function<Result<std::string>(const RunKey& run, const std::atomic<bool>& cancelled)>;

// Everything that these members refer to must outlive Volumes.
struct VolumeSeams {
  StagingDirectory& directory;
  BulkSender& sender;
  StagingHandler& handler;
  VolumeStore::NeededBy needed;
  // Whether the job has this volume when it runs at that site.
  std::function<bool(const SiteName& site, const JobId& job, const ContentHash& volume)> job_names;
  // Whether this site's policy accepts an offered volume. It may block.
  std::function<Status(const SiteName& from, const VolumeOffer& offer)> admits;
  // These three serve output data sets, and know only this site's own jobs.
  std::function<Shared<JobRequest>(const JobId& job)> request_of{};
  std::function<ContentHash(const JobRequest& request)> owner_of{};
  std::function<Result<std::uint32_t>(const JobRequest& request, const Volume& volume)> add_version{};
  WorkspaceVersions* workspaces = nullptr;
  CurrentFolder current_folder_of{};
  // Fails once the user's organisation is suspended. It may block.
  std::function<Status(const std::string& user)> may_go_on = [](const std::string&) { return success(); };
};

}  // namespace hansa::staging
