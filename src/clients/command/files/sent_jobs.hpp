// Records the jobs whose folders and mounts this command has sent, in ~/.local/state/hansa/sent-jobs.
//
// A merge writes only to the folders in this record. Otherwise a site could name any folder of its user's machine.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/job_home.hpp"
#include "hansa/types/result.hpp"
#include "src/api/job_options/formats.hpp"

namespace hansa::client {

struct SentJob {
  JobHome home;  // folder, mounts, the names of the streams and their folder
  std::string name{};
  std::int64_t submitted_ns = 0;
  bool appends_streams = false;
  std::vector<std::string> appended_names{};  // the files to which the job only appends; sorted
  std::vector<std::string> earlier{};         // the ids of the jobs that this job depends on
  std::vector<std::string> logs_inside{};     // the patterns of the logs that must not leave the folder
  std::vector<std::string> extended_names{};  // the files to which its script appends; sorted
};

// The folder with the record and the merge notes of a job or a whole array. `id` is like "wujiang-1042".
std::string folder_of_sent_job(const std::string& id);
Status keep_sent_job(const std::string& id, const SentJob& job);
Result<SentJob> find_sent_job(const std::string& id);

// The ids of the direct and indirect dependencies that were sent from this machine, the oldest first.
std::vector<std::string> jobs_waited_for(const std::string& site, const std::vector<DependencyWord>& dependencies);
std::vector<std::string> sources_written_by(const std::vector<std::string>& ids);

}  // namespace hansa::client
