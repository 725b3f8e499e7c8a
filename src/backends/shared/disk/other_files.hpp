// Deletes what a run left beside the results that its user named.
#pragma once

#include <string>
#include <vector>

namespace hansa {

// `results`: patterns as in the job's list of outputs. No link is followed: other jobs may run as the same user.
void delete_all_but(const std::string& work_folder, const std::vector<std::string>& results);

}  // namespace hansa
