// What is known of a project's programs and scripts, from watched runs or by their user's word.
//
// It lies beside the consent, so neither an edit of the project nor a cloned repository changes it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

// Empty for a program that its user has vouched for.
struct RunEvidence {
  std::string job_hash;                    // of the script and the arguments that ran
  std::vector<Finding> findings;           // one for each mount that the run needed
  std::set<std::string> further_programs;  // of the system: it ran them, but its texts do not say so
  std::set<std::pair<std::string, std::string>> system_files;  // as in system_files_variable
  std::set<std::string> unused_programs;  // that its texts seemed to name, and that a whole run never called
  std::int64_t ended_s = 0;               // since 1970
  std::set<std::string> paths_in_variables;
  std::set<std::string> missing_paths;  // outside its folder and its mounts: it looked for them in vain
  // Of its folder, such as scenes, which Hansa can't read: stamp_of_file() of each. That of a result is empty.
  std::map<std::string, std::string> binary_files;
};

struct Evidence {
  // A damaged record is no evidence.
  static Evidence of(const Project& project);
  Status record(const Project& project) const;

  bool is_prepared = false;                     // its user has been through hansa prepare
  std::map<std::string, RunEvidence> programs;  // by name: the latest run of each
  std::map<std::string, RunEvidence> scripts;   // by script_key()
  std::map<std::string, RunEvidence> jobs;  // by job_hash(): the latest few, since arguments choose what a script does
};

// Its size and the time of its last change.
std::string stamp_of_file(const std::string& path);
std::string job_hash(const Work& work);
// The real path of a script's file, else job_hash().
std::string script_key(const Work& work);

}  // namespace hansa::client
