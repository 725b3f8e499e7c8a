// What volumes ask of the daemon around them.
#pragma once

#include <functional>

#include "src/staging/seams.hpp"
#include "src/staging/volumes/volume_store.hpp"

namespace hansa::staging {

// All outlive Volumes.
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
};

}  // namespace hansa::staging
