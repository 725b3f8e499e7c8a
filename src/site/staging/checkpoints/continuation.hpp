// The inputs of a new job that goes on where an ended job stopped, as its next run would have.
#pragma once

#include <optional>

#include "hansa/types/api.hpp"
#include "src/files/manifest_check.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

// What the origin has kept of a job that ended before it was complete.
struct LeftByJob {
  JobPayload payload;    // of its last run
  Manifest changes;      // of all its runs
  Manifest of_last_run;  // its outputs, with the checkpoint folder just as the run left it
  Manifest copy;         // the last whole state of that folder
};

struct EndOfRun {
  SiteName host;
  Epoch epoch;
  std::string checkpoint;  // the job's folder for it; empty: none
  Shared<Outcome> outcome;
};

// Nothing if the job has left no file to go on from.
std::optional<Continuation> continuation_of(const LeftByJob& left, const EndOfRun& end, const BundleLimits& limits,
                                            ChunkStore& chunks);

}  // namespace hansa::staging
