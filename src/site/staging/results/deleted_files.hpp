// The files that a job deleted in its submission folder, kept for `hansa fetch --deleted`.
//
// A file is deleted only if it is still as it was sent. So its chunks are in the store already, and a manifest in the
// book of outputs holds them.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"

namespace hansa::staging {

std::string deleted_holder(const JobId& job);

// Before the write-back, on a worker. They join those of the job's earlier runs. If the store has lost one, the plan
// deletes nothing.
Status keep_deleted(const Context& context, const JobId& job, WriteBack& plan);

// At the start, before the loop runs: drops each manifest once its time is over.
void expire_all_deleted(const Context& context);

}  // namespace hansa::staging
