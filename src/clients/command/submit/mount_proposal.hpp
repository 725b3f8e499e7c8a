// Proposes the mount that gives a job the path which a finding names.
#pragma once

#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// If no mount can do that, the error says why, and what to do instead.
Result<MountForm> mount_for(const Finding& finding);
Status check_mountable(const std::string& path);

// The files whose names are `path` plus an extension, such as genome.fa.fai for genome.fa, or the parts of an index.
std::set<std::string> companions_of(const std::string& path);
// Whether the path looks like settings or a library. Those are proposed read-only, since a host could plant code there.
bool is_setting_or_library(const std::string& path, const std::string& job_folder);
// Whether a folder may be mounted in place of files in it. Not if it holds the job's folder, or is like ~/.config.
bool may_stand_for_its_files(const std::string& folder, const std::string& job_folder);

struct FilesBelow {
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  bool is_whole = true;           // false: there are too many to count
  std::set<std::string> outside;  // the targets of links that lead outside
};

FilesBelow files_below(const std::string& path, const PartFilter& stays);

}  // namespace hansa::client
