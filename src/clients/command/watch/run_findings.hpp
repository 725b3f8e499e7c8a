// Turns the paths that a watched run used into the mounts and the software that it needs elsewhere.
#pragma once

#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/watch/watched_run.hpp"

namespace hansa::client {

struct RunFindings {
  RunEvidence evidence;
  std::set<std::string> programs;         // the programs that ran and need evidence
  std::set<std::string> refused_writes;   // proposed mounts that the run changed, and that stay read-only
  std::set<std::string> partial_folders;  // folders of which only the used files are proposed
  std::set<std::string> unsent_listings;  // folders that the run listed, and that are too wide for a mount
  std::pair<std::string, std::string> crossing_rename;  // a rename from one mount to another, if there was one
};

// `survey` must come from the job's scripts alone, without the evidence of earlier runs.
RunFindings find_needs_of_run(const WatchedRun& run, const JobSurvey& survey);

}  // namespace hansa::client
