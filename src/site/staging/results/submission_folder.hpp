// Decides where in a job's submission folder its results, stdout and stderr go, once they are home.
#pragma once

#include <string>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "hansa/types/reason.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

WriteBack plan_write_back(const PullOutputs& command, JobPayload payload, Manifest results);

// A remark that names the first five conflicts of a write-back, and counts the rest.
Reason remark_on(const std::vector<Reason>& conflicts);

}  // namespace hansa::staging
