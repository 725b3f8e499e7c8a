// Keeps the output data set that a job left in its submission folder from being sent with the next job.
#pragma once

#include <string>

namespace hansa::staging {

// Adds `output` to the folder's .hansaignore if the folder can be sent only without it. Returns whether it did.
bool ignore_crowded_output(const std::string& folder, const std::string& output);

}  // namespace hansa::staging
