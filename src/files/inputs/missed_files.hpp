// Decides which of a run's misses (src/base/os/miss_list.hpp) are files that the job would have found at home.
//
// Call it with the rights of the job's user. It reads no file's content, and takes every path as untrusted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/job_home.hpp"

namespace hansa::staging {

// Absolute paths at home. Each list has at most MissedFiles::paths_max.
struct FilesAtHome {
  std::vector<std::string> files;     // that stop the run
  std::vector<std::string> settings;  // that only give a warning: credentials, and settings until the user sends them
  bool is_list_broken = false;

  void add(const FilesAtHome& further);
};

// `records` are whole. Of `job` it uses the folder, the mounts, the user's home and its rules for misses.
// `account_home` is the user's home folder according to passwd.
FilesAtHome find_missed_files(std::string_view records, const JobHome& job, const std::string& account_home);

}  // namespace hansa::staging
