// What `hansa prepare` proposes for one job.
#pragma once

#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/project.hpp"

namespace hansa::client {

struct ProposedMount {
  MountForm mount;
  std::string why;     // follows "the job"
  bool is_new = true;  // else it is declared already, and lacks only consent
  FilesBelow size = {};
};

struct ProjectPlan {
  std::vector<ProposedMount> mounts;
  std::vector<EnvironmentPart> environment;  // travels unasked
  std::set<std::string> obstacles;           // that remain; each follows "the job"
  bool needs_apptainer = false;
  std::set<std::string> host_programs;
  std::string unknown_programs;  // follows "the job"; empty: it calls none
  std::string unwatched_parts;   // the same, of programs and files in its folder
  bool was_watched = false;
};

// Scripts in a proposed mount are read too. Modules go along where no other site announces them, or if `sends_modules`.
Result<ProjectPlan> plan_project(Context& context, const Project& project, const Work& work, SubmitForm form,
                                 bool sends_modules);

}  // namespace hansa::client
