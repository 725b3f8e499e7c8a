// The write-back of a job with mounts: one merge for each writable root.
#pragma once

#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

// Merges the mounts. Leaves in the plan what belongs to the submission folder, and the streams.
WrittenBack write_back_mounts(WriteBack& plan, ChunkSource& source);

}  // namespace hansa::staging
