// What a job needs beyond its folder, its mounts and its Python environments. Nothing is sent.
#pragma once

#include "src/client/submit/submit_needs.hpp"
#include "src/job_description/needs/python_environment.hpp"

namespace hansa::client {

struct JobSurvey {
  Surroundings around;
  JobNeeds needs = {};                      // of all variants
  std::vector<Finding> mounted = {};        // findings that a mount has settled
  std::set<std::string> environments = {};  // that it uses
  PythonEnvironment environment = {};       // their parts
  std::string folder_sent = {};             // which those leave out
  bool has_own_folder = false;
  bool keeps_home = false;  // another site gives it another home folder, unless --export names HOME
};

// Adds to `job` what it learns of variants, modules and PMI.
Result<JobSurvey> survey_job(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job);

// Steps of that. Each removes the findings that then go along.
void settle_by_environment(Daemon& daemon, JobSurvey& survey);
void settle_by_mounts(Daemon& daemon, const std::vector<MountForm>& mounts, JobSurvey& survey);

}  // namespace hansa::client
