// Describes in one line the checkpoint from which a job resumed, or will resume.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace hansa::client {

// Empty when the job has no checkpoint, and for one whose first run still has none.
std::string checkpoint_text(const nlohmann::json& job);

// The job's reason. While a checkpoint is being transferred, the progress is added: "Checkpoint (31 %)".
std::string reason_with_progress(const nlohmann::json& job);

}  // namespace hansa::client
