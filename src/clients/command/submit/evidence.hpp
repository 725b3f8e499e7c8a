// What a project's programs and scripts need, as seen in runs under strace or as vouched for by their user.
//
// The record is stored beside the user's consent, so neither an edit of the project nor a cloned repository changes it.
// Each project has its own record. For a program that it lacks, the user's other records count (other_projects.cpp).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

// What one watched run showed. If the user has vouched instead, it has no needs, and `ended_s` is 0.
struct RunEvidence {
  std::string job_hash;                    // of the script and the arguments that ran
  std::vector<Finding> findings;           // one for each mount that the run needed
  std::set<std::string> further_programs;  // system programs that ran, but that the job's scripts do not name
  std::set<std::pair<std::string, std::string>> system_files;  // the font or package, and the path of a file of it
  std::set<std::string> unused_programs;  // programs that the scripts seemed to name, but a whole run never called
  std::int64_t ended_s = 0;               // seconds since 1970
  std::set<std::string> paths_in_variables;
  std::set<std::string> missing_paths;    // paths outside the job's folder and mounts that the run did not find
  std::set<std::string> scratch_folders;  // outside folders in which the run kept only temporary files
  std::string folder;  // of the job; empty in records of release 0.5.0, and for a vouch that holds only in its project
  std::set<std::string> program_files;  // the real paths of the programs; empty in records of release 0.5.0
  std::set<std::string> named_paths;    // the outside paths that the job's scripts named
  std::set<std::string> shared_files;   // files of the job's folder that a process read from another subfolder
  // The stamp_of_file() of each binary file that the run used in its folder, by path. A result has an empty stamp.
  std::map<std::string, std::string> binary_files;
};

struct Evidence {
  // Reads the project's record. A damaged record counts as empty.
  static Evidence of(const Project& project);
  static Evidence of_text(const std::string& text);
  Status record(const Project& project) const;

  // The watched run of this script with these arguments, or else the latest run of the same file. May be null.
  const RunEvidence* run_of(const Work& work) const;

  std::string path;  // of the record; empty: this is nobody's evidence
  std::string project_folder;
  bool stands_alone = false;                    // after --forget: the runs of other projects don't count here
  bool is_prepared = false;                     // its user has been through hansa prepare
  std::map<std::string, RunEvidence> programs;  // by name: the latest run of each
  std::map<std::string, RunEvidence> scripts;   // by script_key()
  std::map<std::string, RunEvidence> jobs;      // by job_hash(): the latest few, as arguments change what a script does
};

// The file's size and modification time, as one text that shows whether it has changed.
std::string stamp_of_file(const std::string& path);
std::string job_hash(const Work& work);
// The real path of a script's file, else job_hash().
std::string script_key(const Work& work);

}  // namespace hansa::client
