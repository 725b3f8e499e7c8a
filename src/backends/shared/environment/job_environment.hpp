// What a job finds in its environment: what its user gave it, and what Hansa adds.
#pragma once

#include <map>
#include <string>

#include "hansa/ports/backend.hpp"
#include "hansa/types/job.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/backends/shared/environment/host_environment.hpp"

namespace hansa {

struct JobPlace {
  SiteName site;
  std::string run;                   // the run folder's name: the mark by which a run's processes are known again
  std::string work_folder;           // as the job sees it
  std::string tmp_folder;            // empty when the job's user can't reach it by its path
  std::string home_folder;           // for a job that brings no home folder that exists here
  std::string model;                 // of the pool's accelerators
  bool chooses_accelerators = true;  // else a batch system shows a job its own
  HostAccount account;
  std::string machine;                          // this host's name
  std::map<std::string, std::string> datasets;  // that lie here: name, path
  std::string submit_folder = {};               // where the job runs instead of its work folder
  std::string socket = {};
  std::string commands_folder = {};
  EnvironmentMap of_image = {};  // its variables; empty: the job has no image
  // The job's own data sets that it sees at another path than that of their folder: name, path.
  std::map<std::string, std::string> moved_datasets = {};
};

std::map<std::string, std::string> job_environment(const StartRun& start, const JobPayload& payload,
                                                   const JobPlace& place);

}  // namespace hansa
