// Whether a new job can run in a published system, and which of its parts the job needs.
#pragma once

#include "hansa/types/api.hpp"
#include "src/api/json/json_system.hpp"

namespace hansa {

// Returns an empty system if the job must rely on its host's software: it has an image, needs several nodes, comes from
// another machine, or needs a program, a module or a file that was not published. Fills in `needs.published_paths`.
JobSystem system_for(const Publication& publication, const JobRequest& request, const JobPayload& payload,
                     ScriptNeeds& needs);

}  // namespace hansa
