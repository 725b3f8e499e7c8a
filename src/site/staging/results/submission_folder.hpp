// Where in a job's submission folder its results and its streams go, once they are home.
#pragma once

#include <string>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "hansa/types/reason.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

WriteBack plan_write_back(const PullOutputs& command, JobPayload payload, Manifest results);

// Names the first few of the files that were put beside others.
Reason remark_on(const std::vector<Reason>& conflicts);

}  // namespace hansa::staging
