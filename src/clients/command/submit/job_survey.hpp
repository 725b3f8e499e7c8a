// What a job needs beyond its folder, its mounts and its Python environments. Nothing is sent.
#pragma once

#include "src/api/job_needs/python_environment.hpp"
#include "src/clients/command/submit/submit_needs.hpp"

namespace hansa::client {

struct JobSurvey {
  Surroundings around;
  JobNeeds needs = {};                      // of all variants
  std::vector<Finding> mounted = {};        // findings that a mount has settled
  std::set<std::string> environments = {};  // that it uses
  PythonEnvironment environment = {};       // their parts
  std::string folder_sent = {};             // which those leave out
  bool has_own_folder = false;
  bool keeps_home = false;                      // another site gives it another home folder, unless --export names HOME
  std::set<std::string> host_programs = {};     // that a host must have
  std::set<std::string> unknown_programs = {};  // that need evidence, and have none
  std::set<std::string> unwatched_programs = {};  // of its folder, without evidence: they only cause a warning
  std::string unwatched_file = {};  // a scene, say, that no watched run read as it is now; that too is only a warning
  std::string new_file = {};        // that has made a watched run's evidence void
  std::set<std::pair<std::string, std::string>> system_files = {};  // as in RunEvidence
  bool was_watched = false;                                         // with this script and these arguments
};

// Adds to `job` what it learns of variants, modules and PMI.
Result<JobSurvey> survey_job(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job);

// A step of that (survey_evidence.cpp).
void add_evidence(const Evidence& evidence, const Work& work, JobSurvey& survey);
// The outside files and folders that the job's variables name, except those of the sign-in and of Python.
std::set<std::string> paths_in_variables(const Surroundings& around);
// Words that follow "the job".
std::string calls_unknown_programs(const JobSurvey& survey);
// The same, of what only causes a warning. Empty if there is nothing.
std::string uses_unwatched_parts(const JobSurvey& survey);

// Further steps. Each removes the findings that then go along.
void settle_by_environment(Daemon& daemon, JobSurvey& survey);
void settle_by_mounts(Daemon& daemon, const std::vector<MountForm>& mounts, JobSurvey& survey);

}  // namespace hansa::client
