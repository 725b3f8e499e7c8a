// The files that a job deleted in its submission folder, kept for `hansa fetch --deleted`.
//
// The write-back deletes a file only if it is unchanged since it was sent. So its chunks are already in the store, and
// a manifest in state/outputs keeps them there.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

std::string deleted_holder(const JobId& job);

// Call it on a worker before the write-back. Adds the files that the plan deletes to those of the job's earlier runs.
// If the store has lost one of their chunks, changes the plan so that it deletes nothing.
Status keep_deleted(const Context& context, const JobId& job, WriteBack& plan);

// Schedules the expiry of all these manifests. Call it at the start, before the event loop runs.
void expire_all_deleted(const Context& context);

}  // namespace hansa::staging
