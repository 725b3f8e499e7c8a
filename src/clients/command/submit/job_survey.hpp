// What a job needs beyond its folder, its mounts and its Python environments. Nothing is sent.
#pragma once

#include "src/api/job_needs/python_environment.hpp"
#include "src/clients/command/submit/submit_needs.hpp"

namespace hansa::client {

struct JobSurvey {
  Surroundings around;
  JobNeeds needs = {};                      // for all variants together
  std::vector<Finding> mounted = {};        // findings that one of the job's mounts satisfies
  std::set<std::string> environments = {};  // the folders of the Python environments that the job uses
  PythonEnvironment environment = {};       // the parts of those environments that would be sent
  std::string folder_sent = {};             // the job's folder, which is left out of those parts
  bool has_own_folder = false;
  bool keeps_home = false;                        // --export names HOME, so another site does not replace it
  std::set<std::string> host_programs = {};       // programs that a host must have
  std::set<std::string> unknown_programs = {};    // programs that need a watched run, and have had none
  std::set<std::string> unwatched_programs = {};  // unwatched programs in the job's folder; they only cause a warning
  std::string unwatched_file = {};  // a binary input that no watched run read in its present state; only a warning
  std::string new_file = {};        // a file that has appeared since the watched run, and voids its evidence
  std::set<std::pair<std::string, std::string>> system_files = {};  // as in RunEvidence
  bool was_watched = false;  // a run with this script and these arguments was watched
};

// Also writes into `job` what it learns about variants, modules and PMI.
Result<JobSurvey> survey_job(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job);

// The step of survey_job() that applies what watched runs have shown (survey_evidence.cpp).
void add_evidence(const Evidence& evidence, const Work& work, JobSurvey& survey);
// Adds to a project's evidence what it lacks for this job, from the runs that the user has watched in other projects.
Evidence with_runs_of_other_projects(Evidence evidence, const Work& work, const JobSurvey& survey);
// The outside paths that the job's variables name, except temporary folders and those of the login session and Python.
std::set<std::string> paths_in_variables(const Surroundings& around);
// Names the unknown programs, in words that complete a sentence beginning with "the job".
std::string calls_unknown_programs(const JobSurvey& survey);
// Names the unwatched programs and files that cause only a warning, to complete "the job …". Empty if there are none.
std::string uses_unwatched_parts(const JobSurvey& survey);

// Further steps of survey_job(). Each removes the findings whose files travel in the environment or in a mount.
void settle_by_environment(Daemon& daemon, JobSurvey& survey);
void settle_by_mounts(Daemon& daemon, const std::vector<MountForm>& mounts, JobSurvey& survey);

}  // namespace hansa::client
