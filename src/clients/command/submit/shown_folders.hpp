// Chooses the folders that a host shows empty to a job, so that it learns which file the job seeks inside them.
//
// A host sees only the first missing name of a path. Without these folders, a job that reads /scratch/ana/table would
// miss "/scratch", and one that searches its PATH would miss "~/bin".
#pragma once

#include <string>
#include <vector>

#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

struct FolderClues {
  std::string home;
  std::string user;
  std::string job_folder;
  JobVariables variables = {};
  std::vector<std::string> settings = {};  // files that go along with the job, and may name further folders
  std::string mount_table = {};            // the text of /proc/self/mounts
  std::string root = "/";                  // each folder in it is shown, such as /apps or /scratch
};

// At most MissRules::shown_folders_max folders that the user can enter. Each is absolute, or begins with "~/".
// It starts no automounter, and gives up on a file server that does not answer within two seconds.
std::vector<std::string> folders_to_show(const FolderClues& clues);

}  // namespace hansa::client
