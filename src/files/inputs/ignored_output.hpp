// A job that runs in place leaves the files of its output data set in the submission folder.
#pragma once

#include <string>

namespace hansa::staging {

// Adds `output` to the folder's .hansaignore if that alone has too many files for the folder to travel.
// False if nothing was added.
bool ignore_crowded_output(const std::string& folder, const std::string& output);

}  // namespace hansa::staging
