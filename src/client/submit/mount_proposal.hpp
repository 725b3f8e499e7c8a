// The mount that would give a job what a finding names.
#pragma once

#include "src/job_description/needs/python_environment.hpp"
#include "src/job_description/submit_form.hpp"

namespace hansa::client {

// The error says why no mount can, and what to do instead.
Result<MountForm> mount_for(const Finding& finding);
Status check_mountable(const std::string& path);

struct FilesBelow {
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  bool is_whole = true;           // false: there are too many to count
  std::set<std::string> outside;  // where its links lead
};

FilesBelow files_below(const std::string& path, const PartFilter& stays);

}  // namespace hansa::client
