// The write-back of a job with mounts: one merge for each writable root.
#pragma once

#include "src/bundle/merge/write_back.hpp"

namespace hansa::staging {

// Merges the mounts. Leaves in the plan what belongs to the submission folder, and the streams.
WrittenBack write_back_mounts(WriteBack& plan, ChunkSource& source);

// A job that has ended, and whose results only its user's command can merge.
struct EarlierJob {
  const JobHome& home;
  const Manifest& sent;
  const Manifest& results;
};
// Changes the inputs of a later job as the earlier one changed its own. A file that differs from what the earlier job
// got stays as it is.
void apply_earlier_results(const EarlierJob& earlier, const JobHome& home, Manifest& inputs);

}  // namespace hansa::staging
