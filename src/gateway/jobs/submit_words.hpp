#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/job.hpp"

namespace hansa::gateway {

// The options of hansa submit that repeat a job's wishes and its streams, each as {"name", "value"}. Left out are
// defaults, what the job's own JSON shows (its size, time limit and image), and what it waited for.
nlohmann::ordered_json submit_words_json(const JobRequest& request, const JobPayload& payload);

}  // namespace hansa::gateway
