// What a job went on from, or goes on from next, in one line.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace hansa::client {

// Empty when the job has no checkpoint, and for one whose first run still has none.
std::string checkpoint_text(const nlohmann::json& job);

// "Checkpoint (31 %)" while one is on its way; every other reason as it is.
std::string reason_with_progress(const nlohmann::json& job);

}  // namespace hansa::client
