// The mount that would give a job what a finding names.
#pragma once

#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// The error says why no mount can, and what to do instead.
Result<MountForm> mount_for(const Finding& finding);
Status check_mountable(const std::string& path);

// genome.fa has genome.fa.fai, and an index is named by what its files begin with.
std::set<std::string> companions_of(const std::string& path);
// By the names on the way from the job's folder. A host could plant code there, so it is never proposed as writable.
bool is_setting_or_library(const std::string& path, const std::string& job_folder);
// False for a folder that holds the job's own, or the files of all programs, as ~/.config does.
bool may_stand_for_its_files(const std::string& folder, const std::string& job_folder);

struct FilesBelow {
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  bool is_whole = true;           // false: there are too many to count
  std::set<std::string> outside;  // where its links lead
};

FilesBelow files_below(const std::string& path, const PartFilter& stays);

}  // namespace hansa::client
