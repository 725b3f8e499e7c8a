// The table of what users share at a site, with the limits of each resource.
//
// Add a row wherever one company's work can wait behind another's. A test puts a greedy company beside a modest one for
// every row. Resources whose size the operator sets use shared_by_users() instead.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "src/base/os/shares.hpp"

namespace hansa {

enum class SharedResource : std::uint8_t {
  // The API
  long_requests,
  volume_requests,
  image_requests,
  password_checks,
  provider_calls,
  mails,
  // Files of jobs
  uploaded_chunks,
  run_folders,
  submission_folders,
  folder_helpers,
  checkpoints,
  // Volumes
  stored_uploads,
  image_fetches,
  image_quotes,
  own_volumes,
  guest_volumes,
  dataset_copies,
  served_chunks,
  output_volumes,
  workspace_openings,
  workspace_saves,
  workspace_packings,
  // Running jobs
  followed_logs,
  log_pieces,
  file_requests,
  file_reads,
  step_requests,
  job_calls,
  streams,
  stream_openings,
  count,
};

struct SharingRule {
  std::string_view name;  // as `hansa status` shows it
  ShareLimits limits;
  std::size_t waiting_per_party_max = SIZE_MAX;  // by default unlimited: then the caller must bound what it queues
};

const SharingRule& rule_of(SharedResource resource);

struct SharedResourceRow {
  SharedResource resource;
  SharingRule rule;
};
std::span<const SharedResourceRow> shared_resources();

}  // namespace hansa
